package skeleton

import (
	"context"
	"errors"
	"fmt"
	"go/version"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"

	"signalbox.internal/odb"
)

const (
	ours    = "signalbox.internal" // the module of Signalbox, which no proxy has
	makeOne = "create node"
)

// Made is what [Node] has made.
type Made struct {
	Files   []string // below the folder
	Missing []string // modules that the first build has to fetch, as path@version
}

// Node makes a module in dir, which must be missing or empty, that builds a node with
// services in Go in it. source is a clone of Signalbox: the module takes its packages,
// dependencies and checksums from there, so that it builds without a network wherever
// the clone does.
func Node(ctx context.Context, dir, source string) (Made, error) {
	name, err := ProgramName(dir)
	if err != nil {
		return Made{}, err
	}
	if err := vacant(makeOne, dir); err != nil {
		return Made{}, err
	}
	clone, err := openClone(source)
	if err != nil {
		return Made{}, err
	}
	if err := checkGo(ctx, clone); err != nil {
		return Made{}, fmt.Errorf("%s %s: %w", makeOne, dir, err)
	}
	if err := clone.writeModule(dir, name); err != nil {
		return Made{}, fmt.Errorf("%s %s: %w", makeOne, dir, err)
	}
	files := []string{"main.go", "hello.go", "hello_test.go", "README.md", ".gitignore"}
	if err := render("node", dir, files, map[string]string{"Name": name}); err != nil {
		return Made{}, fmt.Errorf("%s %s: %w", makeOne, dir, err)
	}
	missing, err := clone.missing(ctx, dir)
	if err != nil {
		return Made{}, fmt.Errorf("%s %s: check dependencies: %w", makeOne, dir, err)
	}
	return Made{Files: append([]string{"go.mod", "go.sum"}, files...), Missing: missing}, nil
}

// ProgramName returns the name of the program that "go build" makes in dir; an error says
// that the folder's name is none for a program.
func ProgramName(dir string) (string, error) {
	name, err := NameOf(dir)
	if err != nil {
		return "", err
	}
	_, major, _ := module.SplitPathVersion(modulePath(name))
	if module.CheckImportPath(modulePath(name)) != nil || major != "" {
		return "", fmt.Errorf("%q is not a valid name for a Go binary; use the letters a to z, digits, - and _, as in orders", name)
	}
	return name, nil
}

// modulePath is a path below a domain that is nobody's, so that it never means another module.
func modulePath(name string) string { return "example.com/" + name }

// clone is a working copy of Signalbox.
type clone struct {
	dir string
	mod *modfile.File
}

func openClone(dir string) (clone, error) {
	const op = "use the clone"
	abs, err := filepath.Abs(dir)
	if err != nil {
		return clone{}, fmt.Errorf("%s %s: %w", op, dir, err)
	}
	file := filepath.Join(abs, "go.mod")
	text, err := os.ReadFile(file)
	if errors.Is(err, os.ErrNotExist) || err == nil && modfile.ModulePath(text) != ours {
		return clone{}, odb.Errorf(odb.NotFound, op, dir, "not a Signalbox source tree (no go.mod for module %s)", ours)
	}
	if err != nil {
		return clone{}, fmt.Errorf("%s %s: %w", op, dir, err)
	}
	mod, err := modfile.Parse(file, text, nil)
	if err == nil && mod.Go == nil {
		err = errors.New("its go.mod does not specify a Go version")
	}
	if err != nil {
		return clone{}, fmt.Errorf("%s %s: %w", op, dir, err)
	}
	return clone{dir: abs, mod: mod}, nil
}

// checkGo looks whether there is a Go that can build the clone.
func checkGo(ctx context.Context, c clone) error {
	needed := "install Go " + c.mod.Go.Version + " or newer (https://go.dev/dl), then try again"
	program, err := exec.LookPath("go")
	if err != nil {
		return fmt.Errorf("building Go services requires a Go toolchain, but the go command was not found: %s", needed)
	}
	cmd := exec.CommandContext(ctx, program, "env", "GOVERSION")
	cmd.Dir = c.dir // there go takes the version that it would build with
	out, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return fmt.Errorf("%s cannot build it (%s): %s", program, strings.TrimSpace(string(exit.Stderr)), needed)
	}
	if err != nil {
		return fmt.Errorf("get version of %s: %w", program, err)
	}
	have := strings.TrimSpace(string(out))
	if version.IsValid(have) && version.Compare(have, "go"+c.mod.Go.Version) < 0 { // one built from Go's own sources has another form
		return fmt.Errorf("%s is %s, which is too old: %s", program, have, needed)
	}
	return nil
}

// writeModule writes go.mod and go.sum: the dependencies of the clone in the clone's
// versions, and the clone itself in place of a version of Signalbox.
func (c clone) writeModule(dir, name string) error {
	mod := new(modfile.File)
	errs := []error{
		mod.AddModuleStmt(modulePath(name)), mod.AddGoStmt(c.mod.Go.Version),
		mod.AddRequire(ours, "v0.0.0"), mod.AddReplace(ours, "", c.dir, ""),
	}
	for _, r := range c.mod.Require {
		mod.AddNewRequire(r.Mod.Path, r.Mod.Version, true)
	}
	for _, r := range c.mod.Replace {
		to := r.New.Path
		if r.New.Version == "" && !filepath.IsAbs(to) {
			to = filepath.Join(c.dir, to)
		}
		errs = append(errs, mod.AddReplace(r.Old.Path, r.Old.Version, to, r.New.Version))
	}
	if err := errors.Join(errs...); err != nil {
		return err
	}
	text, err := mod.Format()
	if err != nil {
		return err
	}
	sums, err := os.ReadFile(filepath.Join(c.dir, "go.sum"))
	if err != nil {
		return err
	}
	if err := write(filepath.Join(dir, "go.mod"), text); err != nil {
		return err
	}
	return write(filepath.Join(dir, "go.sum"), sums)
}

// missing returns the modules that the one in dir is built from and that are not on this
// machine, as path@version. It asks no network.
func (c clone) missing(ctx context.Context, dir string) ([]string, error) {
	cmd := exec.CommandContext(ctx, "go", "list", "-e", "-test", "-deps", "-f", "{{if .Error}}{{.ImportPath}}{{end}}", ".")
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "GOPROXY=off")
	out, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return nil, fmt.Errorf("go list: %s", strings.TrimSpace(string(exit.Stderr)))
	}
	if err != nil {
		return nil, err
	}
	var modules []string
	for pkg := range strings.FieldsSeq(string(out)) {
		for _, r := range c.mod.Require {
			if pkg == r.Mod.Path || strings.HasPrefix(pkg, r.Mod.Path+"/") {
				modules = append(modules, r.Mod.String())
			}
		}
	}
	slices.Sort(modules)
	return slices.Compact(modules), nil
}
