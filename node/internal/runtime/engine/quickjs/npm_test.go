package quickjs_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
)

// install writes files below dir. A text that starts with "-> " is the target of a link.
func install(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		file := filepath.Join(dir, name)
		err := os.MkdirAll(filepath.Dir(file), 0o700)
		if target, link := strings.CutPrefix(text, "-> "); err == nil && link {
			if runtime.GOOS == "windows" {
				t.Skip("Wine cannot create symbolic links")
			}
			err = os.Symlink(target, file)
		} else if err == nil {
			err = os.WriteFile(file, []byte(text), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// vendored returns a package in dir with its dependencies.
func vendored(t *testing.T, dir string, parts ...string) quickjs.Source {
	t.Helper()
	src := source(parts...)
	for name, text := range src.Files {
		install(t, dir, map[string]string{name: string(text)})
	}
	v := quickjs.Vendor(dir, src, 1<<20)
	if len(v.Errors)+len(v.TestErrors) > 0 {
		t.Fatal(v.Errors, v.TestErrors)
	}
	src.Files[quickjs.DependencyFile] = v.File
	return src
}

func serviceOf(imports, result string) string {
	return imports + "\nimport { service } from \"@signalbox/sdk\";\nexport const s = service({ name: \"s\", handle: (ctx) => " + result + " });"
}

func TestDependencies(t *testing.T) {
	testkit.Sequential(t)
	root := t.TempDir()
	install(t, root, map[string]string{
		"app/node_modules/@acme/esm/package.json": `{"name": "@acme/esm", "version": "1.0.0", "type": "module", "sideEffects": false, "license": "MIT",
			"exports": {".": {"node": "./node.js", "import": "./main.js"}, "./sub/*": "./lib/*.js"}, "imports": {"#two": "./lib/two.js"}}`,
		"app/node_modules/@acme/esm/LICENSE":                          "Permission is granted",
		"app/node_modules/@acme/esm/main.js":                          "/*! Copyright Acme */ import two from '#two'; import c from 'shared'; export * from './unused.js'; export const esm = [two, c.default];",
		"app/node_modules/@acme/esm/unused.js":                        "throw new Error('not removed'); export const unused = 1;",
		"app/node_modules/@acme/esm/lib/two.js":                       "export default 2;",
		"app/node_modules/@acme/esm/node_modules/shared/package.json": `{"name": "shared", "version": "2.0.0"}`,
		"app/node_modules/@acme/esm/node_modules/shared/index.js":     "exports.__esModule = true; exports.default = 'nested';",
		"node_modules/shared/package.json":                            `{"name": "shared", "version": "1.0.0", "main": "lib", "browser": {"crypto": false, "./lib/a.node.js": false, "./lib/b.js": false}}`,
		"node_modules/shared/lib/a.node.js":                           `require("os");`,
		"node_modules/shared/lib/b.js":                                `require("os");`,
		"node_modules/shared/lib/index.js": `let fs = "no fs"; try { fs = require("fs"); } catch {} require("crypto"); require("./a.node"); require("./b.js");
			if (process.env.NODE_ENV !== "production") require("./debug");
			module.exports = [require("./data.json").n, fs, global === globalThis];`,
		"node_modules/shared/lib/data.json": `{"n": 3}`,
		"node_modules/linked":               "-> ../linked",
		"linked/package.json":               `{"name": "linked", "main": "index.ts"}`,
		"linked/index.ts":                   `import { hex } from "@signalbox/sdk"; export const linked: string = hex.encode("a");`,
	})
	src := vendored(t, filepath.Join(root, "app"), "package.json", `{"imports": {"#own": "./lib/own.ts"}}`, "lib/own.ts", `export { default } from "@acme/esm/sub/two";`,
		"index.ts", serviceOf(`import { esm } from "@acme/esm"; import shared from "shared"; import { linked } from "linked"; import own from "#own"; import { Type } from "types-only";`,
			"[esm, shared, linked, own]"))
	if err := os.RemoveAll(root); err != nil {
		t.Fatal(err)
	}
	n := newNode(t, quickjs.Config{}, nil)
	n.deploy(src)
	n.want("s", "null", `[[2,"nested"],[3,"no fs",true],"61",2]`)
	for _, want := range []string{"Copyright Acme", "Permission is granted", `"license": "MIT"`} {
		if !bytes.Contains(src.Files[quickjs.DependencyFile], []byte(want)) {
			t.Errorf("the dependency file lacks %q", want)
		}
	}
}

func TestDependenciesDoNotDependOnLayout(t *testing.T) {
	testkit.Sequential(t)
	layout := func(a, b string, links ...string) []byte {
		root := t.TempDir()
		files := map[string]string{
			a + "/package.json": `{"name": "a", "version": "1.0.0"}`, a + "/index.js": `exports.x = require("b");`,
			b + "/package.json": `{"name": "b", "version": "1.0.0"}`, b + "/index.js": `module.exports = 1;`,
		}
		for i := 0; i < len(links); i += 2 {
			files[links[i]] = "-> " + filepath.Join(root, links[i+1])
		}
		install(t, root, files)
		return vendored(t, filepath.Join(root, "app"), `export { x } from "a";`).Files[quickjs.DependencyFile]
	}
	const a, b = "app/node_modules/.pnpm/a@1.0.0/node_modules/", "app/node_modules/.pnpm/b@1.0.0/node_modules/"
	want := layout("app/node_modules/a", "app/node_modules/b")
	for name, got := range map[string][]byte{
		"nested": layout("app/node_modules/a", "app/node_modules/a/node_modules/b"),
		"parent": layout("node_modules/a", "node_modules/b"),
		"pnpm":   layout(a+"a", b+"b", "app/node_modules/a", a+"a", a+"b", b+"b"),
	} {
		if len(got) == 0 || !bytes.Equal(got, want) {
			t.Errorf("%s: got\n%s\nwant\n%s", name, got, want)
		}
	}
}

func TestRejectedDependencies(t *testing.T) {
	testkit.Sequential(t)
	for name, c := range map[string]struct{ own, inner, want string }{
		"not installed":    {own: "@acme/none/sub", want: `src/index.ts:1:8: cannot import "@acme/none/sub": it is not installed; run "npm install @acme/none"`},
		"no such path":     {own: "outer/none", want: `the npm package outer does not export this path`},
		"own Node.js":      {own: "fs/promises", want: `cannot import "fs/promises": Node.js modules are not available`},
		"Node.js":          {inner: `require("fs")`, want: `the npm package inner, a dependency of outer, needs the Node.js module "fs"`},
		"node: prefix":     {inner: "\nimport 'node:crypto'", want: `"node:crypto", which is not available to services; use a pure JavaScript package instead (inner/index.js:2)`},
		"addon":            {inner: `require("./addon.node")`, want: `inner, a dependency of outer, cannot be bundled: cannot import the native addon addon.node`},
		"addon not built":  {inner: `require("./build/x.node")`, want: `needs the native addon "./build/x.node"`},
		"missing peer":     {inner: `require("peer")`, want: `needs "peer", which is not installed; run "npm install"`},
		"syntax error":     {inner: `let = = 1`, want: `inner, a dependency of outer, cannot be bundled`},
		"unrelated file":   {inner: `require("../../.private.json")`, want: `.private.json, which is not part of an npm package`},
		"above size limit": {inner: strings.Repeat(" ", 5000), want: `exceed the 4000 bytes that the package's size limit leaves for them (largest: inner, outer)`},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			install(t, dir, map[string]string{
				"package.json": `{"name": "app"}`, ".private.json": "{}", "node_modules/outer/package.json": "{}", "node_modules/outer/index.js": `require("inner")`,
				"node_modules/inner/index.js": c.inner, "node_modules/inner/addon.node": "\x7fELF",
			})
			if c.own == "" {
				c.own = "outer"
			}
			code := fmt.Sprintf("import %q;", c.own)
			if v := quickjs.Vendor(dir, source(code), 4000); v.File != nil || !strings.Contains(fmt.Sprint(v.Errors), c.want) {
				t.Errorf("got %v, want %s", v.Errors, c.want)
			}
			if v := quickjs.Vendor(dir, source("a.ts", "", "a.test.ts", code), 4000); v.Errors != nil || len(v.TestErrors) == 0 {
				t.Errorf("imported by a test: errors %v, test errors %v; want only test errors", v.Errors, v.TestErrors)
			}
		})
	}
}

func TestChecksApplyOnlyToOwnCode(t *testing.T) {
	testkit.Sequential(t)
	dir := t.TempDir()
	install(t, dir, map[string]string{
		"node_modules/lib/package.json": `{"name": "lib", "version": "1.0.0", "type": "module"}`,
		"node_modules/lib/index.js":     "export function run(o) {\n  if (o === -0) return [new Intl.Collator(), o.invoke('other')];\n  throw new Error('failed');\n}",
	})
	src := vendored(t, dir, serviceOf(`import { run } from "lib";`, `[run(1), ctx.invoke("mine"), (1).toLocaleString("de")]`))
	n := newNode(t, quickjs.Config{}, nil)
	checked, err := n.engine.Check(t.Context(), src)
	if err != nil {
		t.Fatal(err)
	}
	if w := checked.Warnings; len(w) != 1 || w[0].File != "src/index.ts" || w[0].Line != 3 {
		t.Errorf("warnings are %v, want only the one about toLocaleString", w)
	}
	if uses := checked.Services[0].Uses; len(uses) != 1 || uses[0].Name != "mine" {
		t.Errorf("uses are %v, want only mine", uses)
	}
	n.deploy(src)
	if _, err := n.call("s", "null"); err == nil || !strings.Contains(err.Stack, "run (lib@1.0.0/index.js:3:") || !strings.Contains(err.Stack, "src/index.ts:3:") {
		t.Errorf("got %#v, want a stack through the dependency and the service", err)
	}
}

// FuzzDependencyFile checks that a damaged dependency file is an error, not a panic.
func FuzzDependencyFile(f *testing.F) {
	for _, seed := range []string{
		``, `null`, `{"format":2}`, `{"format":1}`, `{"format":1,"imports":{"a":"x"}}`, `{"format":1,"imports":{"a":"x"},"files":{"x":null}}`,
		`{"format":1,"imports":{"a":"./none"}}`, `{"format":1,"imports":{"a":"x.bin"},"files":{"x.bin":{}}}`,
		`{"format":1,"imports":{"a":"x.esm+.mjs"},"files":{"x.esm+.mjs":{"text":"import 'b'"}}}`,
	} {
		f.Add([]byte(seed))
	}
	e := newEngine(f, quickjs.Config{})
	f.Fuzz(func(t *testing.T, file []byte) {
		_, err := e.Check(t.Context(), source("a.ts", `import "a";`, quickjs.DependencyFile, string(file)))
		if err != nil && strings.Contains(err.Error(), "panic") {
			t.Error(err)
		}
	})
}
