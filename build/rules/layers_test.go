package rules_test

import (
	"cmp"
	"fmt"
	"go/ast"
	"os"
	"slices"
	"strings"
	"testing"
)

// layer is a named group of packages. A pattern that ends in "/..." includes subfolders.
type layer struct {
	name     string
	patterns []string
}

// handlerLayer has the packages under node/internal whose name ends in admin, wherever their feature is.
const handlerLayer = "admin handlers"

// layers lists the layers from lowest to highest. A package belongs to the first one that matches.
var layers = []layer{
	{"libraries", []string{"cluster/...", "lb/...", "odb/...", "scheduler/..."}},
	{"contracts", []string{
		"node/admin/client", "node/api/...", "node/config", "node/internal/content", "node/internal/endpoint", "node/internal/integration/model", "node/internal/mediatype", "node/internal/promote",
		"node/library/...", "node/ports", "node/resources", "node/sdk/...", "node/service", "node/systemd", "node/trace",
		"node/wire/...",
	}},
	{"user interface", []string{".", "app/...", "frontend/..."}},
	{"platform", []string{"node/internal/platform/..."}},
	{"connectors", []string{
		"node/internal/connector/...", "node/internal/payload/...",
		"node/internal/runtime/pipeline/convert", "node/internal/runtime/pipeline/reject", "node/internal/runtime/pipeline/value",
	}},
	{"peering", []string{"node/internal/peering/..."}},
	{"storage", []string{"node/internal/storage/..."}},
	{"telemetry", []string{"node/internal/telemetry/..."}},
	{"runtime", []string{"node/internal/runtime/..."}},
	{"traffic", []string{"node/internal/traffic/..."}},
	{"builder", []string{"node/internal/importer/...", "node/internal/integration/..."}},
	{"operations", []string{"node/internal/ops/..."}},
	{handlerLayer, nil},
	{"entry points", []string{"node", "node/admin/...", "node/cli/...", "node/cmd/...", "node/upgrade"}},
}

// layering reports imports from a higher layer. Tests and test support may import anything.
func layering(f file) []string {
	if !f.isGo() || f.isTool() || f.isTest() || isTestSupport(f.pkg()) {
		return nil
	}
	own := layerOf(f.pkg())
	if own < 0 {
		return []string{fmt.Sprintf("%s: package %s is in no layer: move it into one (see ARCHITECTURE.md)", f.path, f.pkg())}
	}
	var violations []string
	for _, spec := range f.ast.Imports {
		target, ours := strings.CutPrefix(importPath(spec)+"/", module+"/")
		if !ours {
			continue
		}
		target = cmp.Or(strings.TrimSuffix(target, "/"), ".")
		if other := layerOf(target); other < 0 || other > own {
			violations = append(violations, fmt.Sprintf("%s: package %s is in the %s layer and cannot import %s, which is in "+
				"neither that layer nor a lower one: declare an interface, and let package node inject the implementation",
				f.at(spec.Pos()), f.pkg(), layers[own].name, target))
		}
	}
	return violations
}

// withoutAPI are the packages that a change to node/api or node/wire must not recompile directly.
var withoutAPI = []string{
	"node/internal/connector/...", "node/internal/payload/...", "node/internal/platform/...",
	"node/internal/runtime/engine/...", "node/library/...", "node/sdk/...", "node/service",
}

func noAPIImport(f file) []string {
	if !f.isGo() || f.isTest() || isTestSupport(f.pkg()) || !slices.ContainsFunc(f.ast.Imports, isAPIImport) {
		return nil
	}
	if !slices.ContainsFunc(withoutAPI, func(pattern string) bool { return covers(pattern, f.pkg()) }) {
		return nil
	}
	return []string{f.path + ": most of the project depends on this package, so it cannot import node/api or node/wire: move the type to node/api/base"}
}

func isAPIImport(spec *ast.ImportSpec) bool {
	path := importPath(spec)
	return path == module+"/node/api" || covers(module+"/node/wire/...", path)
}

// layerOf returns the index of a package's layer, or -1.
func layerOf(dir string) int {
	if isTestSupport(dir) {
		return -1
	}
	if covers("node/internal/...", dir) && strings.HasSuffix(dir, "admin") {
		return slices.IndexFunc(layers, func(l layer) bool { return l.name == handlerLayer })
	}
	return slices.IndexFunc(layers, func(l layer) bool {
		return slices.ContainsFunc(l.patterns, func(pattern string) bool { return covers(pattern, dir) })
	})
}

// isTestSupport matches test kits, such as odbtest, and the build tools.
func isTestSupport(dir string) bool {
	return strings.HasSuffix(dir, "test") || covers("build/...", dir) || covers("node/tests/...", dir)
}

func covers(pattern, dir string) bool {
	parent, tree := strings.CutSuffix(pattern, "/...")
	return parent == dir || tree && strings.HasPrefix(dir, parent+"/")
}

func TestLayersAreDocumented(t *testing.T) {
	rest := read(t, "ARCHITECTURE.md")
	for _, l := range layers {
		_, after, found := strings.Cut(rest, "\n| "+l.name+" |")
		if !found {
			t.Fatalf("the table in ARCHITECTURE.md lacks the %s layer, or lists it out of order", l.name)
		}
		rest = after
		row, _, _ := strings.Cut(after, "\n")
		for _, pattern := range l.patterns {
			dir := strings.TrimSuffix(pattern, "/...")
			if _, err := os.Stat(dir); err != nil {
				t.Errorf("layer %s: %v", l.name, err)
			}
			if name := strings.TrimPrefix(dir, "node/"); dir != "." && !strings.Contains(row, name+"`") {
				t.Errorf("the row of the %s layer in ARCHITECTURE.md does not list %s", l.name, dir)
			}
		}
	}
}

func TestNodeFolders(t *testing.T) {
	const limit = 17
	entries, err := os.ReadDir("node")
	if err != nil {
		t.Fatal(err)
	}
	folders := slices.DeleteFunc(entries, func(e os.DirEntry) bool { return !e.IsDir() })
	if len(folders) > limit {
		t.Errorf("node has %d folders, want at most %d: put new packages under node/internal", len(folders), limit)
	}
}
