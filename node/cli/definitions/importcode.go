package definitions

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/internal/ops/importer/zato"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/odb"
)

// project is the code of a Zato project.
type project struct {
	found   deploy.Found
	prefix  string // of the files' names in the package
	checked client.CheckedPackage
}

// splitProject separates the project's folder or Python file from the enmasse files.
func splitProject(paths []string) (code string, files []string, err error) {
	for _, p := range paths {
		info, err := os.Stat(p)
		switch {
		case filepath.Ext(p) != ".py" && (err != nil || !info.IsDir()):
			files = append(files, p)
		case code != "":
			return "", nil, command.Usagef("%s and %s are both code; specify one folder that contains the whole project", code, p)
		default:
			code = p
		}
	}
	return code, files, nil
}

func readProject(dir string) (*project, error) {
	found, err := deploy.FindPackages(dir)
	if err != nil {
		return nil, err
	}
	p := &project{found: found[0]}
	maps.DeleteFunc(p.found.Files, func(name string, _ []byte) bool { return engine.IsScriptEntry(name) })
	if p.found.Engine() != engine.Python {
		return nil, odb.Errorf(odb.Invalid, "read", dir, "it contains no Python files")
	}
	// These folders are part of the services' names, and do not name the project.
	if abs, err := filepath.Abs(p.found.Path(".")); err == nil && slices.Contains([]string{"src", "source"}, filepath.Base(abs)) {
		p.prefix = filepath.Base(abs) + "/"
		if p.found.Name == filepath.Base(abs) {
			p.found.Name = odb.CleanName(filepath.Base(filepath.Dir(abs)))
		}
	}
	return p, nil
}

var enmasseName = regexp.MustCompile(`(?i)(enmasse|zato-export|odb_config).*\.(ya?ml|json)$`)

// enmasseFiles returns the paths of the project's enmasse files.
func (p *project) enmasseFiles() (paths []string) {
	for _, name := range slices.Sorted(maps.Keys(p.found.Files)) {
		if enmasseName.MatchString(name) {
			paths = append(paths, p.found.Path(name))
		}
	}
	return paths
}

// omit removes the configuration from the package, because it can contain passwords.
func (p *project) omit(read []string) {
	skip := map[string]bool{}
	for _, file := range read {
		abs, _ := filepath.Abs(file) //nolint:errcheck // the file was just read
		skip[abs] = true
	}
	maps.DeleteFunc(p.found.Files, func(name string, _ []byte) bool {
		abs, _ := filepath.Abs(p.found.Path(name)) //nolint:errcheck // likewise
		return skip[abs] || enmasseName.MatchString(name) || path.Base(name) == "env.ini"
	})
}

// addUserConfig adds an INI file, or those of a folder.
func (p *project) addUserConfig(a *app, given string) error {
	files := []string{given}
	if entries, err := os.ReadDir(given); err == nil {
		files = nil
		for _, e := range entries {
			if ext := filepath.Ext(e.Name()); ext == ".conf" || ext == ".ini" {
				files = append(files, filepath.Join(given, e.Name()))
			}
		}
		if len(files) == 0 {
			return odb.Errorf(odb.Invalid, "read", given, "the folder has no .conf or .ini files")
		}
	}
	for _, file := range files {
		text, err := a.NewInput().Read(file)
		if err != nil {
			return err
		}
		stem, _, _ := strings.Cut(filepath.Base(file), ".")
		p.found.Files["user-conf/"+stem+".conf"] = []byte(text)
	}
	return nil
}

var profileLine = regexp.MustCompile(`(?m)^zato:.*$`)

func (p *project) setProfile(profile string) {
	const name = "signalbox.yaml"
	p.found.Files[name] = fmt.Appendf(profileLine.ReplaceAll(p.found.Files[name], nil), "\nzato: %q\n", profile)
}

func (p *project) packages() []client.Package {
	files := map[string][]byte{}
	for name, text := range p.found.Files {
		if name != "signalbox.yaml" && !strings.HasPrefix(name, "vendor/") {
			name = p.prefix + name
		}
		files[name] = text
	}
	return []client.Package{client.NewPackage(p.found.Name, files)}
}

// check has the cluster load the code, and shows its errors.
func (p *project) check(ctx context.Context, a *app, c *client.Client) error {
	checked, err := c.Check(ctx, client.CheckRequest{Packages: p.packages()})
	if err != nil {
		return p.rejected(a, err)
	}
	if len(checked) != 1 {
		return fmt.Errorf("check the code: received %d results instead of one", len(checked))
	}
	p.checked = checked[0]
	if !p.checked.OK {
		return p.rejected(a, &client.Problem{Messages: p.checked.Messages})
	}
	return nil
}

func (p *project) deploy(ctx context.Context, a *app, c *client.Client, reason string) error {
	if _, err := c.Deploy(ctx, client.DeployRequest{Packages: p.packages(), Reason: reason}); err != nil {
		return p.rejected(a, err)
	}
	return nil
}

func (p *project) rejected(a *app, err error) error {
	problem, ok := errors.AsType[*client.Problem](err)
	if !ok || len(problem.Messages) == 0 {
		return fmt.Errorf("deploy the code: %w", err)
	}
	for _, m := range problem.Messages {
		a.Err.Line("%s", screen.Clean(p.located(m).String()))
	}
	return command.Failf(command.ExitFailed, "import: the code has %s, nothing was changed", screen.Plural(len(problem.Messages), "error"))
}

// located returns a message with the path that the user would type.
func (p *project) located(m client.BuildMessage) client.BuildMessage {
	if m.File != "" {
		m.File = p.found.Path(strings.TrimPrefix(m.File, p.prefix))
	}
	return m
}

// code describes the checked code for the converter.
func (p *project) code() *zato.Code {
	code := &zato.Code{}
	for _, s := range p.checked.Services {
		code.Services = append(code.Services, s.Name)
		for _, use := range s.Calls {
			if use.Kind == "cache" {
				code.Caches = append(code.Caches, zato.CacheUse{Name: use.Name, File: p.located(client.BuildMessage{File: use.File}).File, Line: use.Line})
			}
		}
	}
	for name, text := range p.found.Files {
		code.Authorization = code.Authorization || engine.IsPythonSource(name) && readsAuthorization.Match(text)
	}
	return code
}

var readsAuthorization = regexp.MustCompile(`(?i)HTTP_AUTHORIZATION|http\.headers(\[|\.get\()["']authorization`)

// importedCode is the code in the result of an import.
type importedCode struct {
	Package  string                `json:"package"`
	Hash     string                `json:"hash"`
	Changed  bool                  `json:"changed"`
	Services []string              `json:"services"`
	Warnings []client.BuildMessage `json:"warnings"`
}

func (p *project) result() *importedCode {
	out := &importedCode{
		Package: p.checked.Package, Hash: p.checked.Hash, Changed: len(p.checked.Changes) > 0, Services: p.code().Services, Warnings: []client.BuildMessage{},
	}
	for _, w := range p.checked.Warnings {
		out.Warnings = append(out.Warnings, p.located(w))
	}
	return out
}

func (c *importedCode) show(o *screen.Screen, dryRun bool) {
	for _, w := range c.Warnings {
		o.Line("%s", screen.Clean(w.String()))
	}
	state := "unchanged"
	if c.Changed {
		state = screen.Pick(dryRun, "can be deployed", "deployed")
	}
	o.Line("package %s %s, version %s: %s", screen.Clean(c.Package), state, screen.ShortHash(c.Hash), screen.Clean(strings.Join(c.Services, ", ")))
}

// withoutNewServices moves the channels and jobs out of a dry run if the code has new services,
// because the cluster cannot plan references to those.
func (p *project) withoutNewServices(docs []odb.Document, current []odb.Definition) (rest []odb.Document, changes []client.Change) {
	if !slices.ContainsFunc(p.checked.Changes, func(c client.ServiceChange) bool { return c.Op == string(odb.Create) }) {
		return docs, nil
	}
	exists := map[string]bool{}
	for _, d := range current {
		exists[d.Key()] = true
	}
	for _, d := range docs {
		if d.Kind != "channel" && d.Kind != "job" {
			rest = append(rest, d)
			continue
		}
		change := client.Change{Op: odb.Create, Kind: d.Kind, Name: d.Name, Diff: []odb.FieldDiff{}}
		if exists[d.Kind+"/"+d.Name] {
			change.Op = odb.Update
		}
		changes = append(changes, change)
	}
	return rest, changes
}
