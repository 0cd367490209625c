package definitions

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/internal/ops/project/folder"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/wire/projectapi"
)

// input is what plan and apply send.
type input struct {
	documents []projectapi.Document
	packages  []api.Package // nil without --project
	found     []deploy.Found
	source    *projectapi.ProjectSource // nil without --project
	local     []string                  // names of the documents that -f adds to a project
	warnings  []string                  // for the result
}

// readProject reads a project folder and the definition files that are given in addition.
func (a *app) readProject(dir string, more []string, merges bool) (input, error) {
	contents, err := folder.Read(dir)
	if err != nil {
		return input{}, err
	}
	a.warnAll(contents.Warnings)
	for _, file := range contents.Misplaced {
		if !slices.ContainsFunc(more, func(given string) bool { return sameFile(given, file) }) {
			a.Warn("%s is skipped, because it is not in definitions/; move it there or add it with -f", screen.Clean(file))
		}
	}
	in := input{documents: []projectapi.Document{}, packages: []api.Package{}, found: contents.Packages, source: &contents.Source}
	if err := contents.SourceErr; err != nil {
		if merges {
			return in, command.Failf(command.ExitFailed, "read project %s: %w", dir, err)
		}
		in.source, in.warnings = nil, []string{"the promotion is not recorded, because " + err.Error()}
	}
	var unbundled []api.BuildMessage
	for _, f := range contents.Packages {
		in.packages = append(in.packages, api.NewPackage(f.Name, f.Files))
		for _, m := range f.Errors {
			unbundled = append(unbundled, api.BuildMessage{Package: f.Name, File: m.File, Line: m.Line, Column: m.Column, Text: m.Text})
		}
	}
	if len(unbundled) > 0 {
		return in, in.failed("read project", &api.Problem{Messages: unbundled})
	}
	if paths := slices.Concat(contents.DefinitionFiles, more); len(paths) > 0 {
		in.documents, err = a.readDocuments(paths)
	}
	own := map[string]bool{}
	for _, file := range contents.DefinitionFiles {
		own[filepath.ToSlash(file)] = true
	}
	for _, doc := range in.documents {
		if in.source != nil && !own[filepath.ToSlash(doc.Name)] {
			in.local = append(in.local, doc.Name)
		}
	}
	return in, err
}

func sameFile(a, b string) bool {
	x, errA := os.Stat(a)
	y, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(x, y)
}

// located returns a compiler message with the path of its file in the project.
func (in input) located(m api.BuildMessage) string {
	i := slices.IndexFunc(in.found, func(f deploy.Found) bool { return f.Name == m.Package })
	if i < 0 || m.File == "" {
		return "package " + m.Package + ": " + m.String()
	}
	m.File = in.found[i].Path(m.File)
	return m.String()
}

// failed returns the error of a command, with the places of any compiler errors.
func (in input) failed(op string, err error) error {
	p, ok := errors.AsType[*api.Problem](err)
	if !ok || len(p.Messages) == 0 {
		return fmt.Errorf("%s: %w", op, err)
	}
	lines := make([]string, len(p.Messages))
	for i, m := range p.Messages {
		lines[i] = in.located(m)
	}
	return command.Failf(command.ExitFailed, "%s: the code has %s; nothing was changed\n%s", op, screen.Plural(len(lines), "error"), strings.Join(lines, "\n"))
}

func (a *app) warnOfCode(in input, warnings []api.BuildMessage) {
	for _, m := range warnings {
		a.Warn("%s", screen.Clean(in.located(m)))
	}
}

// sourceDiffs writes the changes of the packages in unified format.
func sourceDiffs(o *screen.Screen, packages []projectapi.PlannedPackage) {
	for _, p := range packages {
		switch {
		case !p.Changed:
			continue
		case p.Current == "":
			o.Line("%s  version %s", o.Paint(screen.Green, "+ create package "+screen.Clean(p.Package)), screen.ShortHash(p.Hash))
		default:
			o.Line("%s  version %s → %s", o.Paint(screen.Yellow, "~ update package "+screen.Clean(p.Package)), screen.ShortHash(p.Current), screen.ShortHash(p.Hash))
		}
		for _, f := range p.Files {
			fileDiff(o, screen.Clean(p.Package+"/"+f.Path), f)
		}
	}
}

func fileDiff(o *screen.Screen, path string, f projectapi.FileChange) {
	o.Line("%s", o.Paint(screen.Bold, "--- "+screen.Pick(f.Op == "create", "/dev/null", "a/"+path)))
	o.Line("%s", o.Paint(screen.Bold, "+++ "+screen.Pick(f.Op == "delete", "/dev/null", "b/"+path)))
	if f.Note != "" {
		o.Line("(%s)", screen.Clean(f.Note))
	}
	styles := map[byte]screen.Style{'+': screen.Green, '-': screen.Red, '@': screen.Dim}
	for line := range strings.Lines(f.Diff) {
		text := screen.CleanLine(strings.TrimSuffix(line, "\n"))
		if style, ok := styles[line[0]]; ok {
			text = o.Paint(style, text)
		}
		o.Line("%s", text)
	}
}
