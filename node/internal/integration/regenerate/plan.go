// Package regenerate brings a package folder and its definition in line with its integration.yaml.
package regenerate

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/integration/effective"
	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/integration/legacy"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/odb"
	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/textfile"
)

const settingsFile = "signalbox.yaml"

// Plan lists the files that are out of date. All its paths start like the folder's.
type Plan struct {
	Before, After map[string][]byte
	Edited        []string // those whose content is not the generator's
	Converts      bool     // the package is from the mapper of an earlier release
	Warnings      []string
	Project       string // the project that contains the package, if any
	Definition    string // the file with the channel or job

	dir    string
	name   string            // of the integration
	files  map[string][]byte // of the package, by their names in it
	stored []definitionFile
}

// NewPlan reads a package folder and changes nothing. Its error lists the model's errors with their lines.
func NewPlan(dir string) (*Plan, error) {
	p := &Plan{dir: dir, Before: map[string][]byte{}, After: map[string][]byte{}, files: map[string][]byte{}}
	for _, name := range slices.Concat([]string{model.File, settingsFile}, generate.CodeFiles, legacy.Files) {
		content, err := os.ReadFile(p.path(name))
		if err == nil {
			p.files[name] = content
		} else if !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
	}
	if err := p.readDefinitions(); err != nil {
		return nil, err
	}
	text, err := p.modelText()
	if err != nil {
		return nil, err
	}
	m, err := generate.Parse(text)
	if err != nil {
		return nil, err
	}
	result := generate.Generate(m)
	if err := p.report(text, result.Problems); err != nil {
		return nil, err
	}
	p.planCode(result.Files)
	return p, errors.Join(p.planName(m.Name), p.planDefinitions(m.Name, result.Definitions[0], result.Queues))
}

func (p *Plan) path(name string) string { return filepath.Join(p.dir, filepath.FromSlash(name)) }

// modelText returns the content of integration.yaml, which it derives from a mapping if necessary.
func (p *Plan) modelText() ([]byte, error) {
	mapping := p.files[legacy.File]
	p.Converts = mapping != nil
	if p.files[model.File] != nil {
		return p.files[model.File], nil
	}
	if !p.Converts {
		return nil, odb.Errorf(odb.NotFound, "read", p.path(model.File), "the file does not exist; create it, or export an integration with signalbox export --project")
	}
	m, err := legacy.Convert(mapping, nil)
	if err != nil {
		return nil, err
	}
	_, spec := p.find("channel", m.Name)
	p.Warnings = append(p.Warnings, legacy.Warnings(mapping, spec)...)
	if spec == nil {
		p.Warnings = append(p.Warnings, "the package's channel was not found, so a disabled one with default settings is generated; to retain its settings, convert the package in a folder from signalbox export --project")
	} else if m, err = legacy.Convert(mapping, spec); err != nil {
		return nil, err
	}
	text, err := generate.Marshal(m)
	p.change(p.path(model.File), nil, text, false)
	return text, err
}

func (p *Plan) report(text []byte, problems []model.Problem) error {
	var errs []string
	for i, line := range generate.Lines(text, problems) {
		message := fmt.Sprintf("%s:%d: %s: %s", p.path(model.File), line, problems[i].At, problems[i].Message)
		if problems[i].Warning {
			p.Warnings = append(p.Warnings, message)
		} else {
			errs = append(errs, message)
		}
	}
	switch {
	case len(errs) == 0:
		return nil
	case p.files[model.File] == nil:
		return fmt.Errorf("the mapping cannot be converted unchanged; edit the integration in the console instead\n%s", strings.Join(errs, "\n"))
	}
	return fmt.Errorf("the integration is invalid; nothing was written\n%s", strings.Join(errs, "\n"))
}

func (p *Plan) planCode(code map[string]string) {
	var obsolete []string
	if p.Converts {
		obsolete = legacy.Files
	}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(generate.CodeFiles, obsolete)))) {
		edited := !generate.Intact(string(p.files[name]))
		if slices.Contains(obsolete, name) {
			edited = legacy.Edited(p.files)
		}
		p.change(p.path(name), p.files[name], []byte(code[name]), edited)
	}
}

// OmitUnusedCode removes the changes of code that has no effect, because the package runs from its model.
func (p *Plan) OmitUnusedCode() {
	for name := range effective.Code(p.files).Files {
		delete(p.Before, p.path(name))
		delete(p.After, p.path(name))
	}
}

// planName makes the package have the integration's name, by which the cluster relates it to its channel or job.
func (p *Plan) planName(name string) error {
	abs, err := filepath.Abs(p.dir)
	if err != nil {
		return err
	}
	source := deploy.Source{Name: filepath.Base(abs), Files: map[string][]byte{settingsFile: p.files[settingsFile]}}
	if p.files[settingsFile] == nil {
		if source.Name != name {
			p.change(p.path(settingsFile), nil, []byte("name: "+strconv.Quote(name)+"\n"), false)
		}
		return nil
	}
	if _, err := source.Check(); err == nil && source.Name != odb.CleanName(name) { // deploy reports other errors
		return fmt.Errorf("the package is named %s, but the integration %s; set the same name in %s", source.Name, name, p.path(settingsFile))
	}
	return nil
}

// change adds a file unless only its encoding or line endings differ. Empty content deletes it.
func (p *Plan) change(path string, before, after []byte, edited bool) {
	if text, err := textfile.Decode(before); err == nil && strings.TrimSpace(textfile.Lines(text)) == strings.TrimSpace(string(after)) {
		return
	}
	if before != nil {
		p.Before[path] = before
		if edited {
			p.Edited = append(p.Edited, path)
		}
	}
	if len(after) > 0 {
		p.After[path] = after
	}
}

// Write carries out the plan, also for edited files. After a failure, a new plan has the remaining changes.
func (p *Plan) Write() error {
	for _, path := range slices.Sorted(maps.Keys(p.After)) {
		if err := writeFile(path, p.After[path]); err != nil {
			return err
		}
	}
	// The mapping is deleted after its code, which only it identifies as obsolete.
	for _, path := range slices.Backward(slices.Sorted(maps.Keys(p.Before))) {
		if p.After[path] != nil {
			continue
		}
		if err := hostfs.Remove(path); err != nil {
			return err
		}
	}
	return nil
}

func writeFile(path string, content []byte) error {
	mode := fs.FileMode(0o644)
	if info, err := os.Stat(path); err == nil {
		mode = info.Mode().Perm()
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	if err := atomicfile.Write(path, content); err != nil {
		return err
	}
	return os.Chmod(path, mode)
}
