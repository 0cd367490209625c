// Package file is the target that writes files through a file connection.
package file

import (
	"cmp"

	"signalbox.internal/node/internal/runtime/pipeline"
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
}

// New returns a writer that writes files atomically. An existing file with the same content counts as written.
func New(options Options) pipeline.Writer {
	o := &options
	o.IfExists = cmp.Or(o.IfExists, fail)
	writer := output.New(o.Options, func(run *pipeline.Run) (output.Deliver, error) { return newDestination(run, o).write, nil })
	writer.Intent = &pipeline.Intent{Kind: "file", Settings: value.Of("connection", o.Connection, "if_exists", o.IfExists).Merge(o.Settings())}
	if writer.Run == nil {
		if o.IfExists != rename {
			writer.CheckPreview = o.checkDistinctNames
		}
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
