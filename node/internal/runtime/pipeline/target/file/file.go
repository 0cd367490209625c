// Package file is the target that writes files through a file connection.
package file

import (
	"cmp"
	"slices"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/field"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/target/output"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// The values of [output.Options.IfExists].
const (
	fail    = "fail"
	replace = "replace"
	rename  = "rename"
)

// Options are the settings of a file target.
type Options struct {
	output.Options
	Connection string `json:"connection"`
	// Reserve means that another target replaces files, possibly in the same folder, so this one must reserve its names.
	Reserve bool `json:"reserve,omitzero"`
	// DeliveredBy names the last target of a workbook that this one adds sheets to.
	DeliveredBy string `json:"deliveredBy,omitzero"`
}

// New returns a writer that writes files atomically. An existing file with the same content counts as written.
func New(options Options) pipeline.Writer {
	o := &options
	o.IfExists = cmp.Or(o.IfExists, fail)
	writer := output.New(o.Options, func(run *pipeline.Run) (output.Deliver, error) { return newDestination(run, o).write, nil })
	writer.Intent = &pipeline.Intent{Kind: "file", Settings: value.Of("connection", o.Connection, "if_exists", o.IfExists).Merge(o.Settings())}
	writer.Intent.Render, writer.Intent.DeliveredBy = o.Render(), o.DeliveredBy
	switch {
	case writer.Run == nil:
		if o.IfExists != rename {
			writer.CheckPreview = o.checkDistinctNames
		}
		writer.Intent.Combine = combineFiles
		return writer
	case o.DeliveredBy != "":
		writer.Run.Start = startNothing
		return writer
	}
	writer.Intent.OfRun = func(run *pipeline.Run) (*value.Object, error) {
		name, err := o.RunFileName(run)
		return value.Of("name", name), err
	}
	writer.Run.Arrived = func(run *pipeline.Run, key string) (bool, error) {
		name, err := o.RunFileName(run)
		if err != nil {
			return false, err
		}
		return newDestination(run, o).arrived(name, key)
	}
	return writer
}

// startNothing prevents a target whose sheets another one delivers from writing an empty file.
func startNothing(*pipeline.Run) (*pipeline.Collector, error) {
	return &pipeline.Collector{Add: func([]any) error { return nil }, Finish: func(string) error { return nil }}, nil
}

// combineFiles joins the rows of the results that name the same file.
func combineFiles(results []any) (files []any) {
	indexes := map[string]int{}
	for _, result := range results {
		name := value.AsString(value.Get(result, "name"))
		i, isKnown := indexes[name]
		if !isKnown {
			indexes[name], files = len(files), append(files, result)
			continue
		}
		rows := slices.Concat(field.List(value.Get(files[i], "content")), field.List(value.Get(result, "content")))
		files[i] = value.AsObject(files[i]).With("content", rows)
	}
	return files
}

// previewedName is a file's name in one target.
type previewedName struct {
	target *Options
	name   string
}

// previewedFiles has the JSON of each file's content.
type previewedFiles struct{ contents map[previewedName]string }

// checkDistinctNames rejects the files that would collide in a run.
func (o *Options) checkDistinctNames(run *pipeline.Run, results []any) error {
	files := run.Shared[previewedFiles]()
	if files.contents == nil {
		files.contents = map[previewedName]string{}
	}
	for _, result := range results {
		name, text := value.AsString(value.Get(result, "name")), value.JSON(value.Get(result, "content"))
		id := previewedName{o, name}
		if o.IfExists == replace {
			id.name = value.Lower(name)
		}
		if earlier, isKnown := files.contents[id]; isKnown && (o.IfExists == replace || earlier != text) {
			return nameInUse.New("name", reject.Content(name))
		}
		files.contents[id] = text
	}
	return nil
}
