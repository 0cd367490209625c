package definitions

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/importer"
	"signalbox.internal/node/internal/importer/zato"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/odb"
)

// check has the cluster load the code. Errors in the code are part of the result.
func (p *project) check(ctx context.Context, c *client.Client) error {
	files := p.files()
	files[checkFile] = p.checkFileContent()
	checked, err := c.List(ctx, serviceapi.CheckPackages, wire.WithBody(serviceapi.CheckRequest{Packages: []api.Package{api.NewPackage(p.found.Name, files)}}))
	if err != nil {
		return fmt.Errorf("check the code: %w", err)
	}
	if len(checked) != 1 {
		return fmt.Errorf("check the code: received %d results instead of one", len(checked))
	}
	p.checked = checked[0]
	// The import may point the definition to another service. If it does not, the plan fails.
	p.checked.Messages = slices.DeleteFunc(p.checked.Messages, func(m api.BuildMessage) bool { return m.Code == engine.MessageServiceInUse })
	return nil
}

// located returns a message with the path that the user would type.
func (p *project) located(m api.BuildMessage) api.BuildMessage {
	if name, ok := strings.CutPrefix(m.File, checkFile+"/"); ok {
		m.File = p.userConfig[name].path
	} else if m.File != "" {
		m.File = p.found.Path(strings.TrimPrefix(m.File, p.prefix))
	}
	return m
}

func (p *project) allLocated(messages []api.BuildMessage) []api.BuildMessage {
	out := make([]api.BuildMessage, len(messages))
	for i, m := range messages {
		out[i] = p.located(m)
	}
	return out
}

// code describes the checked code for the converter.
func (p *project) code() *zato.Code {
	code := &zato.Code{Broken: len(p.checked.Messages) > 0}
	for _, s := range p.checked.Services {
		code.Services = append(code.Services, s.Name)
		for _, use := range s.Calls {
			if use.Kind == "cache" {
				code.Caches = append(code.Caches, zato.CacheUse{Name: use.Name, File: p.located(api.BuildMessage{File: use.File}).File, Line: use.Line})
			}
		}
	}
	for _, name := range (engine.Source{Files: p.found.Files}).PythonSources() {
		code.Authorization = code.Authorization || readsAuthorization.Match(p.found.Files[name])
	}
	return code
}

var readsAuthorization = regexp.MustCompile(`(?i)HTTP_AUTHORIZATION|http\.headers(\[|\.get\()["']authorization`)

// importedCode is the code in the result of an import.
type importedCode struct {
	Package  string             `json:"package"`
	Hash     string             `json:"hash"` // empty if the code has errors
	Changed  bool               `json:"changed"`
	Services []string           `json:"services"`
	Warnings []api.BuildMessage `json:"warnings"`
	Errors   []api.BuildMessage `json:"errors,omitempty"` // they prevent the import
}

// complete adds the project's user_config, and the files and services that it skips, to a conversion.
// It returns what the check has found.
func (p *project) complete(result *importer.Result, current []odb.Definition) *importedCode {
	p.addUserConfig(result, current)
	report := &result.Report
	report.Notes = append(report.Notes, p.notes...)
	for _, f := range p.skipped {
		report.Add(importer.Object{
			Type: "file", Name: f.Name, Place: p.found.Path(f.Name), Outcome: importer.Left, Reason: f.Reason,
			Remedy: "if the services do not need it, omit it with --exclude PATTERN; otherwise copy code into the project, and data to a folder in python_paths",
		})
	}
	out := &importedCode{Package: p.checked.Package, Services: p.code().Services, Errors: p.allLocated(p.checked.Messages), Warnings: []api.BuildMessage{}}
	created := p.usesOfImported(*report)
	for _, w := range p.checked.Warnings {
		switch at := p.located(w); {
		case w.Code == engine.MessageLostService:
			place := fmt.Sprintf("%s:%d", at.File, at.Line)
			report.Add(importer.Object{Type: "service", Name: place, Place: place, Outcome: importer.Left, Reason: w.Text})
		case w.Code != "" || !created[position{w.File, w.Line, w.Column}]:
			out.Warnings = append(out.Warnings, at)
		}
	}
	out.Warnings = append(out.Warnings, slices.Concat(p.servicesInTests(), p.missingTargets(result.Documents, current))...)
	return out
}

type position struct {
	file         string
	line, column int
}

// usesOfImported returns where the code names a connection that the import creates. The check,
// which knows only the cluster's connections, warns about these.
func (p *project) usesOfImported(report importer.Report) map[position]bool {
	names, places := map[string]bool{}, map[position]bool{}
	for _, o := range report.Objects {
		if o.Kind == "outgoing" {
			names[importer.CleanName(o.Name)], names[o.As] = true, true
		}
	}
	for _, s := range p.checked.Services {
		for _, use := range s.Calls {
			if names[use.Name] {
				places[position{use.File, use.Line, use.Column}] = true
			}
		}
	}
	return places
}
