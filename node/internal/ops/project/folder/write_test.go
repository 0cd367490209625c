package folder

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/wire/projectapi"
)

type files = map[string]string

func put(t *testing.T, dir string, all files) {
	t.Helper()
	for name, text := range all {
		name = filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o755), os.WriteFile(name, []byte(text), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
}

// contents returns the regular files of a folder, except the manifest.
func contents(t *testing.T, dir string) files {
	t.Helper()
	all := files{}
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() || d.Name() == manifestFile {
			return err
		}
		text, err := os.ReadFile(filepath.Join(dir, name))
		all[name] = string(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func cache(name, note string) projectapi.ProjectDefinition {
	return projectapi.ProjectDefinition{Kind: "cache", Name: name, Text: "kind: cache\nname: \"" + name + "\"\nspec:\n  note: " + note + "\n"}
}

func source(name string, all files) deploy.Source {
	src := deploy.Source{Name: name, Files: map[string][]byte{}}
	for file, text := range all {
		src.Files[file] = []byte(text)
	}
	return src
}

func TestExportAgain(t *testing.T) {
	t.Parallel()
	const aFile, bFile, main, lib = "definitions/cache/a.yaml", "definitions/cache/b.yaml", "packages/p/main.ts", "packages/p/lib/old.ts"
	a1, a2, b := cache("a", "one"), cache("a", "two"), cache("b", "one")
	first := Export{Definitions: []projectapi.ProjectDefinition{a1, b}, Packages: []deploy.Source{source("p", files{"main.ts": "1\n", "lib/old.ts": "old\n"})}}
	second := Export{Definitions: []projectapi.ProjectDefinition{a2}, Packages: []deploy.Source{source("p", files{"main.ts": "2\n"})}}
	unrelated := files{"README.md": "r", ".git/HEAD": "h", "definitions/NOTES.md": "n", "packages/p/.env": "e", "packages/p/node_modules/x/i.js": "x", "packages/p/main.ts~": "b"}
	windows := func(text string) string { return "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n") }
	for name, c := range map[string]struct {
		edits     files
		overwrite bool
		left      files // in addition to the second export
		conflict  string
		warning   string
	}{
		"untouched":               {},
		"unrelated files":         {edits: unrelated, overwrite: true, left: unrelated},
		"checked out on Windows":  {edits: files{aFile: windows(a1.Text), bFile: windows(b.Text), main: windows("1\n"), lib: windows("old\n")}},
		"edited code":             {edits: files{main: "mine\n"}, conflict: main},
		"edited definition":       {edits: files{aFile: cache("a", "mine").Text}, conflict: aFile},
		"edited, overwritten":     {edits: files{main: "mine\n", aFile: cache("a", "mine").Text}, overwrite: true},
		"edited, same as cluster": {edits: files{aFile: "# why\n" + a2.Text}, left: files{aFile: "# why\n" + a2.Text}},
		"edited, then deleted":    {edits: files{lib: "mine\n", bFile: "# why\n" + b.Text}, overwrite: true, left: files{lib: "mine\n", bFile: "# why\n" + b.Text}, warning: "cache/b is not part of the export"},
		"new code":                {edits: files{"packages/p/new.ts": "n"}, overwrite: true, left: files{"packages/p/new.ts": "n"}, warning: "packages/p/new.ts is not in the cluster"},
		"local definition in a changed file": {
			edits: files{aFile: a1.Text + "---\nkind: cache\nname: mine\n"}, overwrite: true,
			left: files{aFile: a2.Text + "---\nkind: cache\nname: mine\nspec: {}\n"}, warning: "cache/mine",
		},
		"manifest lists other files": {
			edits: files{"README.md": "r", manifestFile: "<<<<<<< HEAD\n" + digest([]byte("r")) + "  README.md\n" + digest([]byte("r")) + "  packages/../README.md\n"}, overwrite: true,
			left: files{"README.md": "r", bFile: b.Text, lib: "old\n"}, warning: lib,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir, second := t.TempDir(), second
			if _, err := Write(dir, first); err != nil {
				t.Fatal(err)
			}
			put(t, dir, c.edits)
			want := contents(t, dir)
			second.Overwrite = c.overwrite
			result, err := Write(dir, second)
			if c.conflict == "" {
				want = files{aFile: a2.Text, main: "2\n"}
				maps.Copy(want, c.left)
			}
			if edited, ok := errors.AsType[*EditedError](err); ok != (c.conflict != "") || !ok && err != nil || ok && !slices.Equal(edited.Files, []string{c.conflict}) {
				t.Fatalf("got %v, want the conflict %q", err, c.conflict)
			}
			if got := contents(t, dir); !maps.Equal(got, want) {
				t.Errorf("got %q, want %q", got, want)
			}
			if got := strings.Join(result.Warnings, "\n"); !strings.Contains(got, c.warning) || c.warning == "" && got != "" {
				t.Errorf("got the warnings %q, want %q", got, c.warning)
			}
		})
	}
}

func TestNamesArePortable(t *testing.T) {
	t.Parallel()
	names := []string{"Orders", "orders", "con", "a:b", "end.", "node_modules", "żółw 1", "x.bak"}
	export := Export{Definitions: []projectapi.ProjectDefinition{cache(strings.Repeat("界", 150), "n"), cache(strings.Repeat("界", 149), "n")}}
	for _, name := range names {
		export.Definitions = append(export.Definitions, cache(name, "n"))
		export.Packages = append(export.Packages, source(name, files{"main.ts": "export {}"}))
	}
	dir := t.TempDir()
	if _, err := Write(dir, export); err != nil {
		t.Fatal(err)
	}
	seen := map[string]bool{}
	for name := range contents(t, dir) {
		folded := strings.ToLower(name)
		if seen[folded] || strings.Contains(name, ":") || strings.Contains(name, "./") || strings.Contains(folded, "/con") {
			t.Errorf("Windows cannot check out %s", name)
		}
		seen[folded] = true
	}
	read, err := Read(dir)
	var got []string
	for _, p := range read.Packages {
		got = append(got, p.Name)
	}
	if err != nil || len(read.DefinitionFiles) != len(export.Definitions) || !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(names))) {
		t.Errorf("got the packages %q and %d files, %v; want %q and %d", got, len(read.DefinitionFiles), err, names, len(export.Definitions))
	}
	if again, err := Write(dir, export); err != nil || len(again.Written)+len(again.Deleted)+len(again.Warnings) > 0 {
		t.Errorf("the second export: got %+v, %v; want no changes", again, err)
	}
}

func TestExportStaysInItsFolder(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		export Export
		link   string // to the parent folder
		fails  bool
	}{
		"file name":       {export: Export{Packages: []deploy.Source{source("p", files{"../../../x.ts": "x"})}}, fails: true},
		"package name":    {export: Export{Packages: []deploy.Source{source("../..", files{"x.ts": "x"})}}, fails: true},
		"definition name": {export: Export{Definitions: []projectapi.ProjectDefinition{cache("../../../x", "n")}}, fails: true},
		"hidden file":     {export: Export{Packages: []deploy.Source{source("p", files{".git/config": "x"})}}},
		"linked folder":   {export: Export{Packages: []deploy.Source{source("p", files{"x.ts": "x"})}}, link: "packages", fails: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			parent := t.TempDir()
			dir := filepath.Join(parent, "project")
			if c.link != "" {
				if runtime.GOOS == "windows" {
					t.Skip("Wine cannot create symbolic links")
				}
				if err := errors.Join(os.Mkdir(dir, 0o755), os.Symlink("..", filepath.Join(dir, c.link))); err != nil {
					t.Skip(err)
				}
			}
			c.export.Overwrite = true
			result, err := Write(dir, c.export)
			if got := contents(t, parent); len(got) > 0 || c.fails != (err != nil) || !c.fails && len(result.Warnings) == 0 {
				t.Errorf("got %q, %+v, %v; want no file, and an error or a warning", got, result, err)
			}
		})
	}
}

func FuzzManifest(f *testing.F) {
	f.Add("00  packages/p/main.ts\r\n00  packages/../x\n")
	f.Fuzz(func(t *testing.T, text string) {
		m, _ := readManifest(fstest.MapFS{manifestFile: {Data: []byte(text)}})
		for name := range m {
			if !filepath.IsLocal(name) || strings.Contains(name, "/.") || !strings.Contains(name, "/") {
				t.Errorf("an export may delete %q", name)
			}
		}
	})
}
