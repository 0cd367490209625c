package generate

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/source/download"
)

// fileNameMeta finds the metadata that has the name of a file or zip entry, in a path or an expression.
var fileNameMeta = regexp.MustCompile(`\bmeta\.(file|stem|folder)\b`)

// Downloads reports whether a source is a request whose response is read as a file, instead of as pages of JSON.
func Downloads(s model.Source) bool {
	return s.Request != nil && (cmp.Or(s.Format, "json") != "json" || s.Entries != "" || s.Probe)
}

// unpacks reports whether each entry of an archive is a record.
func unpacks(s model.Source) bool { return s.Format == "bytes" && s.Entries != "" }

func readsSubfolders(s model.Source) bool {
	levels := setting(s.Channel, "file.subfolders")
	return levels != nil && fmt.Sprint(levels) != "0"
}

// fileMetaNames returns the metadata that only some sources of files have. A file source always has its folder,
// so that a name that uses it stays valid without subfolders.
func fileMetaNames(s model.Source) (names []string) {
	if Downloads(s) || s.Entries != "" && transportOf(s) != "file" && s.Attachments == "" {
		names = []string{"file", "stem", "extension"}
	}
	if transportOf(s) == "file" || s.Entries != "" {
		names = append(names, "folder")
	}
	if s.Entries != "" {
		names = append(names, "archive")
	}
	return names
}

// variesInRun reports whether metadata is unknown when a run starts.
func variesInRun(s model.Source, path string) bool {
	isOwn := func(name string) bool { return path == "$meta."+name }
	return path == "$meta.line" || slices.ContainsFunc(fileMetaNames(s), isOwn) && (path != "$meta.folder" || transportOf(s) != "file")
}

// checkFiles validates the settings of downloads, archives and subfolders.
func (g *generator) checkFiles() {
	s := g.m.Source
	if Downloads(s) && !s.Probe {
		g.onlyWith("source.request.paging", s.Request.Paging != nil, "format: json")
		g.onlyWith("source.request.records", s.Request.Records != "" && !among(s.Format, "json, xml") && g.lines == nil, "format: json, xml")
	}
	if unpacks(s) {
		g.onlyWith("source.entries", transportOf(s) == "imap" && s.Attachments == "", "attachments")
		g.m.OnInvalid = "fail" // a rejected record cannot store its file
	}
	for i, t := range g.m.Targets {
		if readsSubfolders(s) && t.File != nil && t.Connection == textSetting(s.Channel, "connection") {
			g.fail(index("targets", i)+".connection", "target_in_source")
		}
	}
}

var fixedExtension = regexp.MustCompile(`\.(\w+)$`)

// storedExtensions returns the extensions of the names under which targets store every download unchanged.
func storedExtensions(m model.Model) (extensions []string) {
	for _, t := range m.Targets {
		out := t.File
		if t.Mail != nil {
			out = t.Mail.Attachment
		}
		isRouted := (t.When != nil || t.Otherwise) && len(m.Targets) > 1
		isCopy := out != nil && out.Format == "bytes" && out.PGP == nil
		if !isCopy || isRouted || m.Source.Entries != "" {
			continue
		}
		if match := fixedExtension.FindStringSubmatch(out.Name); match != nil {
			extensions = append(extensions, match[1])
		}
	}
	return extensions
}

func (g *generator) download() deferred[pipeline.Source] {
	r, before := *g.m.Source.Request, g.errors
	records := r.Records
	r.Records, r.Paging = "", nil
	g.request("source.request", &r)
	params := g.sourceRequestParameters(&r)
	if g.errors > before {
		return unfinishedSource
	}
	o := download.Options{
		Connection: r.Connection, Path: r.Path, Params: params, AllowPartial: r.AllowPartial,
		Extensions: storedExtensions(g.m), Probe: g.m.Source.Probe,
	}
	reading := g.reading("source.request.records", records)
	return func() pipeline.Source {
		o.Options = reading()
		whole, parts := g.fileColumns()
		return download.New(o, whole, parts)
	}
}
