package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const root = "../.."

// TestNoDrift: what the user interface compiles against is what the Go side says.
func TestNoDrift(t *testing.T) {
	t.Parallel()
	files, err := generate(root)
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{typesFile, operationsFile, rulesFile} {
		got, err := os.ReadFile(filepath.Join(root, path))
		if err != nil {
			t.Fatal(err)
		}
		g, w := strings.Split(string(got), "\n"), strings.Split(files[path], "\n")
		for i := range max(len(g), len(w)) {
			if i >= len(g) || i >= len(w) || g[i] != w[i] {
				t.Errorf("%s:%d does not match the Go source; run make docs", path, i+1)
				break
			}
		}
	}
}

// newRepository returns a folder with the real package wire and empty versions of the other
// listed packages, and a function that adds a file to it.
func newRepository(t *testing.T) (dir string, write func(path, text string)) {
	t.Helper()
	dir = t.TempDir()
	write = func(path, text string) {
		t.Helper()
		path = filepath.Join(dir, filepath.FromSlash(path))
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, p := range packages {
		write(p.dir+"/doc.go", "package empty\n")
	}
	for _, path := range []string{wireDir + "/op.go", wireDir + "/field.go"} {
		text, err := os.ReadFile(filepath.Join(root, path))
		if err != nil {
			t.Fatal(err)
		}
		write(path, string(text))
	}
	return dir, write
}

// TestGenerate shows each rule at a package made for it.
func TestGenerate(t *testing.T) {
	t.Parallel()
	dir, write := newRepository(t)
	write("node/api/a.go", `package api

import ("time"; "encoding/json"; "signalbox.internal/odb")

// CodeGone says that it is gone.
const CodeGone = "gone"

// List is a page.
type List[T any] struct {
	Items []T `+"`json:\"items\"`"+`
}

// Base is embedded.
type Base struct {
	ID string `+"`json:\"id\"`"+`
}

// Thing has one of each.
type Thing struct {
	Base
	At    time.Time       `+"`json:\"at\" jsonschema:\"when\"`"+`
	Raw   json.RawMessage `+"`json:\"raw,omitempty\"`"+`
	Bytes []byte          `+"`json:\"bytes\"`"+`
	Role  odb.Role        `+"`json:\"role\"`"+`
	Fault *odb.Fault      `+"`json:\"fault\"`"+`
	By    map[string]int  `+"`json:\"by\"`"+`
	Many  List[Base]      `+"`json:\"many\"`"+`
	Not   int             `+"`json:\"-\"`"+`
	own   int
}

// Config is not JSON.
type Config struct{ A int }
`)
	write("app/a.go", "package app\n\n// Thing is another one. */\ntype Thing struct {\n\tA int `json:\"a\"`\n}\n")
	write("frontend/api/a.go", "package api\n\n// Page is of both.\ntype Page struct {\n\tA int `json:\"a\"`\n}\n")
	write("odb/a.go", "package odb\n\n// Role is one.\ntype Role string\n\nconst (\n\tA Role = \"a\"\n\tB Role = \"b\"\n)\n\n// Fault is wrong.\ntype Fault struct {\n\tText string `json:\"text\"` // what\n}\n\n// Unused is not reached.\ntype Unused struct {\n\tA int `json:\"a\"`\n}\n")
	write("node/internal/integration/model/a.go", "package model\n\ntype Step struct {\n\tA int `json:\"a\"`\n}\n")
	write("node/wire/integrationapi/a.go", "package integrationapi\n\nimport (\"signalbox.internal/node/api\"; \"signalbox.internal/node/internal/integration/model\")\n\ntype Saved struct {\n\tA model.Step `json:\"a\"`\n\tB api.Base `json:\"b\"`\n}\n")
	files, err := generate(dir)
	if err != nil {
		t.Fatal(err)
	}
	got := files[typesFile]
	for _, want := range []string{
		"export interface IntegrationSaved {\n  a: IntegrationStep;\n  b: Base;\n}",
		"export interface List<T> {\n  items: T[];\n}",
		"export interface Thing extends Base {\n  /** when */\n  at: string;\n  raw?: unknown;\n  bytes: string;\n  role: Role;\n  fault: Fault | null;\n  by: Record<string, number>;\n  many: List<Base>;\n}",
		"/** Thing is another one. * / */\nexport interface AppThing {",
		"/** Page is of both. */\nexport interface Page {",
		`export type Role = "a" | "b";`,
		"  /** what */\n  text: string;",
		"  Gone: \"gone\",",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("the file has no\n%s", want)
		}
	}
	for _, bad := range []string{"Unused", "Config", "own:"} {
		if strings.Contains(got, bad) {
			t.Errorf("the file has %s", bad)
		}
	}
	write("odb/b.go", "package odb\n\nfunc (Fault) MarshalJSON() ([]byte, error) { return nil, nil }\n")
	if _, err := generate(dir); err == nil {
		t.Error("a type that writes its own JSON was taken as it is")
	}
}
