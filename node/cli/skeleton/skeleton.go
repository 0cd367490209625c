// Package skeleton makes folders to start from: a package of services in TypeScript
// ([Package]) and a node of one's own with services in Go in it ([Node]).
//
// It asks no cluster. Node runs the go command, which the new folder needs anyway.
package skeleton

import (
	"bytes"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"text/template"

	"signalbox.internal/node/cli/internal/hostpath"
	"signalbox.internal/node/sdk/typescript"
	"signalbox.internal/odb"
)

// Their names end in .tmpl, so that no tool takes them for code of this repository.
//
//go:embed package node python workflow
var templates embed.FS

// NameOf returns the name that what is made in dir gets; an error says that the folder's
// name is none.
func NameOf(dir string) (string, error) {
	if err := hostpath.Check(dir); err != nil {
		return "", err
	}
	abs, err := filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	name := odb.CleanName(filepath.Base(abs))
	return name, odb.CheckName(name)
}

// Package makes a package of services in TypeScript in dir, which must be missing or
// empty, and returns the names of its files.
func Package(dir string) ([]string, error) {
	return create("package", dir, []string{"signalbox.yaml", "tsconfig.json", ".gitignore", filepath.Join("src", "hello.ts"), filepath.Join("src", "hello.test.ts")})
}

func create(kind, dir string, files []string) ([]string, error) {
	name, err := NameOf(dir)
	if err == nil {
		err = vacant("create package", dir)
	}
	if err != nil {
		return nil, err
	}
	if err := render(kind, dir, files, map[string]string{"Name": name}); err != nil {
		return nil, fmt.Errorf("create package %s: %w", dir, err)
	}
	return files, nil
}

// Types writes the sources of @signalbox/sdk where editors look for the types of the
// package in dir, and returns their folder.
func Types(dir string) (string, error) {
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		return "", odb.Errorf(odb.NotFound, "write types into", dir, "the folder does not exist")
	}
	sdk := filepath.Join(dir, "node_modules", "@signalbox", "sdk")
	if err := copyTree(typescript.Files(), sdk); err != nil {
		return "", fmt.Errorf("write types: %w", err)
	}
	return sdk, nil
}

// vacant refuses a folder that has something in it.
func vacant(op, dir string) error {
	entries, err := os.ReadDir(dir)
	switch {
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("%s %s: %w", op, dir, err)
	case len(entries) > 0:
		return odb.Errorf(odb.Conflict, op, dir, "the folder already exists and is not empty")
	}
	return nil
}

// render writes files below dir from the templates of a kind.
func render(kind, dir string, files []string, values any) error {
	for _, f := range files {
		t, err := template.ParseFS(templates, path.Join(kind, strings.TrimPrefix(filepath.Base(f), ".")+".tmpl"))
		if err != nil {
			return err
		}
		var b bytes.Buffer
		if err := t.Execute(&b, values); err != nil {
			return err
		}
		if err := write(filepath.Join(dir, f), b.Bytes()); err != nil {
			return err
		}
	}
	return nil
}

// write writes a source file, which is no secret, and the folders above it.
func write(name string, text []byte) error {
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return err
	}
	return os.WriteFile(name, text, 0o644)
}

// copyTree writes every file of a file system below dir.
func copyTree(from fs.FS, dir string) error {
	return fs.WalkDir(from, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := fs.ReadFile(from, name)
		if err != nil {
			return err
		}
		return write(filepath.Join(dir, filepath.FromSlash(name)), text)
	})
}
