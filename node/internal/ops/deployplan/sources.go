package deployplan

import (
	"strconv"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

// maxPackages is how many packages one deployment may have.
const maxPackages = 5000

// SourcesOf checks names and paths and decodes the files.
func SourcesOf(in []api.Package) ([]deploy.Source, error) {
	var faults odb.Faults
	if len(in) == 0 {
		faults.Add("/packages", "at least one package is required")
	}
	if len(in) > maxPackages {
		faults.Add("/packages", "got %d packages; at most %d are allowed", len(in), maxPackages)
		return nil, faults.Err("deploy", "")
	}
	out := make([]deploy.Source, len(in))
	seen := map[string]bool{}
	for i, p := range in {
		at := "/packages/" + strconv.Itoa(i)
		name := odb.CleanName(p.Name)
		if err := odb.CheckName(name); err != nil {
			faults.Report(at+"/name", message.Of(err))
		}
		if seen[name] {
			faults.Add(at+"/name", "duplicate package %.50q", name)
		}
		seen[name] = true
		if len(p.Files) == 0 {
			faults.Add(at+"/files", "the package has no files")
		}
		out[i] = deploy.Source{Name: name, Files: make(map[string][]byte, len(p.Files))}
		for file, content := range p.Files {
			checkFile(file, content, at+"/files/"+endpoint.EscapePointer(file), &faults)
			out[i].Files[file] = content.Bytes()
		}
	}
	return out, faults.Err("deploy", "")
}

func checkFile(name string, content api.File, at string, faults *odb.Faults) {
	if !deploy.IsPlainPath(name) {
		faults.Add(at, "must be a clean, slash-separated relative path")
	}
	if content.Text != "" && len(content.Base64) > 0 {
		faults.Add(at, "text and base64 are mutually exclusive")
	}
}
