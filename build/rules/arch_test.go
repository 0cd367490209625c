// Package rules_test keeps the rules of the repository that no compiler and no
// linter sees, because they concern the module as a whole: who may import whom, what
// the node's binary may contain, and what every file and package must have.
//
// A rule is a function from a parsed file (or package) to the faults in it, so that
// TestRulesCatch can show each rule a file that breaks it. A fault says what to do
// instead. The files are parsed, not asked of the go command, so that code for every
// platform is seen, and so that go test's cache notices when one of them changes.
package rules_test

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
)

const (
	module   = "signalbox.internal"
	mainPkg  = "node/cmd/signalbox" // the binary that runs on a node
	maxLines = 400
	thisFile = "build/rules/arch_test.go"
)

// mayPanic lists the packages whose code may call panic, each with its reason.
var mayPanic = map[string]string{
	"app": "it passes on http.ErrAbortHandler, by which net/http breaks off an answer; it ends no process",
	"lb":  "so does it, when another node's answer breaks off",

	"node/internal/traffic/channel": "http.ErrAbortHandler aborts a streamed response that cannot be completed",
}

// file is one source file; path is relative to the repository, with slashes.
type file struct {
	path string
	src  string
	ast  *ast.File // nil unless it is Go
	fset *token.FileSet
}

func (f file) pkg() string { return path.Dir(f.path) }
func (f file) isGo() bool  { return f.ast != nil }
func (f file) isTest() bool {
	return strings.HasSuffix(f.path, "_test.go") || strings.Contains(f.path, ".test.ts")
}

func (f file) isGenerated() bool {
	if f.isGo() {
		return ast.IsGenerated(f.ast)
	}
	first, _, _ := strings.Cut(f.src, "\n")
	return strings.HasPrefix(first, "// Code generated ") && strings.HasSuffix(first, " DO NOT EDIT.")
}

// isTool says whether the file is a program to be started by hand with go run.
func (f file) isTool() bool {
	return slices.ContainsFunc(f.ast.Comments, func(c *ast.CommentGroup) bool {
		return c.Pos() < f.ast.Package && strings.HasPrefix(c.List[0].Text, "//go:build ignore")
	})
}

// imports says whether the file imports the package with this exact path.
func (f file) imports(pkg string) bool {
	return slices.ContainsFunc(f.ast.Imports, func(s *ast.ImportSpec) bool { return importPath(s) == pkg })
}

// at gives the position of a node for a fault: path:line.
func (f file) at(p token.Pos) string { return fmt.Sprintf("%s:%d", f.path, f.fset.Position(p).Line) }

func importPath(s *ast.ImportSpec) string {
	p, err := strconv.Unquote(s.Path.Value)
	if err != nil {
		return s.Path.Value
	}
	return p
}

// sources parses every source file of the repository once.
var sources = sync.OnceValues(func() ([]file, error) {
	var files []file
	err := filepath.WalkDir(".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		name = filepath.ToSlash(name)
		if d.IsDir() {
			if skipped(name) {
				return fs.SkipDir
			}
			return nil
		}
		if !slices.Contains([]string{".go", ".ts", ".tsx"}, path.Ext(name)) {
			return nil
		}
		src, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		f, err := parse(name, string(src))
		files = append(files, f)
		return err
	})
	return files, err
})

// load gives a test all source files.
func load(t *testing.T) []file {
	t.Helper()
	files, err := sources()
	if err != nil {
		t.Fatal(err)
	}
	if len(files) < 2 {
		t.Fatalf("found %d source files: the test must run in the repository's top folder", len(files))
	}
	return files
}

// skipped says whether a folder holds no sources of ours.
func skipped(dir string) bool {
	base := path.Base(dir)
	return dir == "build/dev" || base == "testdata" || base == "node_modules" || base == "dist" ||
		(dir != "." && strings.HasPrefix(base, "."))
}

func parse(name, src string) (file, error) {
	f := file{path: name, src: src}
	if path.Ext(name) != ".go" {
		return f, nil
	}
	f.fset = token.NewFileSet()
	var err error
	f.ast, err = parser.ParseFile(f.fset, name, src, parser.ParseComments|parser.SkipObjectResolution)
	return f, err
}

// rules look at one file each and answer with the faults they find in it.
var rules = map[string]func(file) []string{
	"imports follow the layers":  layering,
	"node/api has few importers": noAPIImport,
	"records are declared":       declaredRecords,
	"wiring is readable":         oneFieldPerLine,
	"files are short":            size,
	"no cgo":                     noCgo,
	"no init function":           noInit,
	"no panic":                   noPanic,
	"busy files are awaited":     waitsForBusyFiles,
	"no linkname":                noLinkname,
	"Wails is at home":           wailsAtHome,
	"no sleep in tests":          noSleepInTest,
	"waits have reasons":         waitsHaveReasons,
	"tests are repeatable":       seededTests,
	"nothing is left unfinished": noUnfinished,
	"long conditions have names": shortConditions,
	"paths are not patterns":     literalPaths,
	"system errors are portable": portableErrors,
}

// TestFiles holds every source file to every rule.
func TestFiles(t *testing.T) {
	files := load(t)
	for name, rule := range rules {
		t.Run(name, func(t *testing.T) {
			for _, f := range files {
				for _, fault := range rule(f) {
					t.Error(fault)
				}
			}
		})
	}
}

// TestNodeComposes checks that only the packages that start nodes import package node.
func TestNodeComposes(t *testing.T) {
	for _, f := range load(t) {
		if !f.isGo() || f.isTest() {
			continue
		}
		if startsNodes(f.pkg()) {
			continue
		}
		for _, spec := range f.ast.Imports {
			if importPath(spec) == module+"/node" {
				t.Errorf("%s: package %s imports node, which only the commands, node/nodetest and build do: take an interface of what it needs", f.at(spec.Pos()), f.pkg())
			}
		}
	}
}

func startsNodes(pkg string) bool {
	return covers("node/cli/...", pkg) || isTestSupport(pkg)
}

// size keeps files readable in one sitting.
func size(f file) []string {
	if f.isTest() || f.isGenerated() || strings.HasSuffix(f.path, ".d.ts") {
		return nil
	}
	if n := strings.Count(f.src, "\n"); n > maxLines {
		return []string{fmt.Sprintf("%s has %d lines, at most %d are allowed: move one of its ideas to a file named after it",
			f.path, n, maxLines)}
	}
	return nil
}

func noCgo(f file) []string {
	if f.isGo() && f.imports("C") {
		return []string{f.path + `: import "C" needs cgo and a C library on every box; use a pure Go module`}
	}
	return nil
}

func noInit(f file) []string {
	return faultyCode(f, func(n ast.Node) string {
		if d, ok := n.(*ast.FuncDecl); ok && d.Recv == nil && d.Name.Name == "init" {
			return "func init() runs behind everybody's back; make a constructor and call it in node or in the command"
		}
		return ""
	})
}

func noPanic(f file) []string {
	if _, ok := mayPanic[f.pkg()]; ok || f.isTest() {
		return nil
	}
	return faultyCode(f, func(n ast.Node) string {
		if call, ok := n.(*ast.CallExpr); ok {
			if name, ok := call.Fun.(*ast.Ident); ok && name.Name == "panic" {
				return "panic takes the whole node down; return an error (for a real exception add the package and the reason to mayPanic in " + thisFile + ")"
			}
		}
		return ""
	})
}

// noSleepInTest: a sleep makes a test slow on a fast machine and flaky on a slow one.
// Within the call of testkit.Bubble no real time passes.
func noSleepInTest(f file) []string {
	if !f.isGo() || !f.isTest() {
		return nil
	}
	isCall := func(n ast.Node, pkg, name string) bool {
		call, ok := n.(*ast.CallExpr)
		if !ok {
			return false
		}
		sel, ok := call.Fun.(*ast.SelectorExpr)
		if !ok || sel.Sel.Name != name {
			return false
		}
		x, ok := sel.X.(*ast.Ident)
		return ok && x.Name == pkg
	}
	var bubble token.Pos // end of the last one that was entered
	return faultyCode(f, func(n ast.Node) string {
		if isCall(n, "synctest", "Test") {
			return "synctest.Test can crash under the race detector: use testkit.Bubble"
		}
		if isCall(n, "testkit", "Bubble") {
			bubble = n.End()
		}
		if !isCall(n, "time", "Sleep") || n.Pos() < bubble {
			return ""
		}
		return "time.Sleep in a test waits for a time, not for a fact: wait on a channel, poll the condition with a ticker and a deadline, or use testkit.Bubble"
	})
}

// seededTests rejects the unseeded functions of math/rand/v2, whose failures cannot be repeated.
func seededTests(f file) []string {
	if !f.isGo() || !f.isTest() || !f.imports("math/rand/v2") {
		return nil
	}
	return faultyCode(f, func(n ast.Node) string {
		sel, ok := n.(*ast.SelectorExpr)
		if !ok || !unseeded.MatchString(sel.Sel.Name) {
			return ""
		}
		if x, ok := sel.X.(*ast.Ident); !ok || x.Name != "rand" {
			return ""
		}
		return "rand." + sel.Sel.Name + " differs from run to run: use testkit.Rand(t)"
	})
}

var unseeded = regexp.MustCompile(`^(N|Perm|Shuffle|(Int|Uint)(32|64)?N?|(Exp|Norm)?Float(32|64))$`)

func noLinkname(f file) []string {
	if !f.isGo() {
		return nil
	}
	var faults []string
	for _, group := range f.ast.Comments {
		for _, c := range group.List {
			if strings.HasPrefix(c.Text, "//go:linkname") {
				faults = append(faults, f.at(c.Pos())+": go:linkname reaches into another package's private parts, which change without notice; use what it exports")
			}
		}
	}
	return faults
}

// wailsAtHome: everything else runs without a window, and a later toolkit touches one package.
func wailsAtHome(f file) []string {
	if !f.isGo() || f.pkg() == "app/desktop" {
		return nil
	}
	var faults []string
	for _, spec := range f.ast.Imports {
		if strings.HasPrefix(importPath(spec), "github.com/wailsapp/") {
			faults = append(faults, f.at(spec.Pos())+": only app/desktop imports Wails; give app.Shell the method that is missing")
		}
	}
	return faults
}

// mostTerms is how many questions a condition may ask before it needs a name. Behaviour
// suites compare an answer field by field, which reads well at any length.
const mostTerms = 4

func shortConditions(f file) []string {
	if f.isTest() || f.pkg() == "odb/odbtest" {
		return nil
	}
	return faultyCode(f, func(n ast.Node) string {
		var condition ast.Expr
		switch n := n.(type) {
		case *ast.IfStmt:
			condition = n.Cond
		case *ast.ForStmt:
			condition = n.Cond
		}
		if asked := terms(condition); asked > mostTerms {
			return fmt.Sprintf("the condition has %d terms, more than %d; name what it asks, by a function or a variable", asked, mostTerms)
		}
		return ""
	})
}

// terms counts what && and || join in a condition.
func terms(e ast.Expr) int {
	switch e := e.(type) {
	case *ast.BinaryExpr:
		if e.Op == token.LAND || e.Op == token.LOR {
			return terms(e.X) + terms(e.Y)
		}
	case *ast.ParenExpr:
		return terms(e.X)
	case *ast.UnaryExpr:
		return terms(e.X)
	}
	return 1
}

var unfinished = regexp.MustCompile(`\b(TODO|FIXME)\b`)

func noUnfinished(f file) []string {
	if f.path == thisFile {
		return nil
	}
	var faults []string
	for i, line := range strings.Split(f.src, "\n") {
		if word := unfinished.FindString(line); word != "" {
			faults = append(faults, fmt.Sprintf("%s:%d: %s: finish it, or open an issue and say in the comment what holds today", f.path, i+1, word))
		}
	}
	return faults
}

// faultyCode walks the file and puts a position before each fault that check finds.
func faultyCode(f file, check func(ast.Node) string) []string {
	if !f.isGo() || f.isTool() {
		return nil
	}
	var faults []string
	ast.Inspect(f.ast, func(n ast.Node) bool {
		if n != nil {
			if fault := check(n); fault != "" {
				faults = append(faults, f.at(n.Pos())+": "+fault)
			}
		}
		return true
	})
	return faults
}

// TestTopFolders: the folders of the repository are these, so that a newcomer finds the way.
func TestTopFolders(t *testing.T) {
	folders := []string{"app", "build", "cluster", "docs", "frontend", "lb", "node", "odb", "scheduler"}
	files, err := sources()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		if top, _, below := strings.Cut(f.path, "/"); below && !slices.Contains(folders, top) {
			t.Errorf("%s: a folder %s beside %s; put it into the one that it serves", f.path, top, strings.Join(folders, ", "))
		}
	}
}

// TestPackageDocs: the comment above a package clause is what an editor and go doc show first.
func TestPackageDocs(t *testing.T) {
	packages := map[string][]file{}
	for _, f := range load(t) {
		if f.isGo() && !f.isTest() && !f.isTool() {
			packages[f.pkg()] = append(packages[f.pkg()], f)
		}
	}
	for _, dir := range slices.Sorted(maps.Keys(packages)) {
		if fault := docFault(dir, packages[dir]); fault != "" {
			t.Error(fault)
		}
	}
}

func docFault(dir string, files []file) string {
	want := "Package " + files[0].ast.Name.Name
	if files[0].ast.Name.Name == "main" {
		want = "Command " + path.Base(dir)
		if dir == "." {
			want = "Command signalbox"
		}
	}
	for _, f := range files {
		if f.ast.Doc != nil && strings.HasPrefix(f.ast.Doc.Text(), want+" ") {
			return ""
		}
	}
	return fmt.Sprintf("%s has no package comment: begin one with %q and say what it provides and what it does not do", dir, "// "+want)
}

// TestDesignNotes: what the code cannot say (why this way, formats, failures)
// stands beside it, where the question arises.
func TestDesignNotes(t *testing.T) {
	for _, dir := range []string{"app", "build", "cluster", "frontend", "lb", "node", "odb", "scheduler"} {
		if _, err := os.Stat(path.Join(dir, "DESIGN.md")); err != nil {
			t.Errorf("%s has no DESIGN.md: describe its design decisions, formats and failure modes", dir)
		}
	}
}

// banned is what the node's binary is never linked with: an import path, or the
// beginning of one, and the reason.
var banned = map[string]string{
	"runtime/cgo":             "the binary is static: one file runs on any Linux",
	"github.com/wailsapp/":    "the desktop's toolkit drags in a window system",
	"testing":                 "test support belongs into _test.go files and test packages",
	"net/http/httptest":       "test support belongs into _test.go files and test packages",
	module + "/app":           "the desktop talks to nodes by their admin API only",
	module + "/odb/odbtest":   "test support belongs into _test.go files and test packages",
	module + "/node/nodetest": "test support belongs into _test.go files and test packages",
	module + "/node/internal/peering/peer/peertest": "test support belongs into _test.go files and test packages",
}

// hasTestHelpers is a library whose helpers for tests stand among its code.
const hasTestHelpers = "github.com/hashicorp/raft"

// TestBinary asks the go command what the node's binary is linked from.
func TestBinary(t *testing.T) {
	// Of each package its path and what it imports.
	list := exec.CommandContext(t.Context(), "go", "list", "-deps", "-f", `{{.ImportPath}} {{join .Imports " "}}`, "./"+mainPkg)
	list.Env = append(os.Environ(), "CGO_ENABLED=0")
	list.Stderr = os.Stderr
	out, err := list.Output()
	if err != nil {
		t.Fatalf("go list -deps ./%s: %v", mainPkg, err)
	}
	linked := map[string]bool{}
	for line := range strings.Lines(string(out)) {
		imports := strings.Fields(line)
		linked[imports[0]] = linked[imports[0]] || imports[0] != "testing"
		for _, name := range imports[1:] {
			linked[name] = linked[name] || name != "testing" || imports[0] != hasTestHelpers
		}
	}
	if !linked[module+"/"+mainPkg] {
		t.Fatalf("go list -deps does not list the command itself: %s", out)
	}
	for dep, is := range linked {
		if !is {
			continue
		}
		if why := linkFault(dep); why != "" {
			t.Errorf("./%s is linked with %s: %s; find the import with: go mod why %s", mainPkg, dep, why, dep)
		}
	}
}

func linkFault(dep string) string {
	for prefix, why := range banned {
		if dep == prefix || strings.HasPrefix(dep, strings.TrimSuffix(prefix, "/")+"/") {
			return why
		}
	}
	return ""
}

// TestRulesCatch shows each rule a file that breaks it and one that does not.
func TestRulesCatch(t *testing.T) {
	const ok, bad = 0, 1
	tests := map[string]map[string]struct {
		path, src string
		faults    int
	}{
		"records are declared": {
			"mark":         {"node/internal/ops/a/a.go", `package a; func f() { s.SetMark(ctx, "a", "b") }`, bad},
			"cursor":       {"node/internal/ops/a/a.go", `package a; func f() { s.ReadCursor(ctx, "a", "", 1) }`, bad},
			"lease":        {"node/internal/ops/a/a.go", `package a; func f() { s.TakeLease(ctx, "a", "b", 1) }`, bad},
			"election":     {"node/internal/ops/a/a.go", `package a; var c = lease.Config{Name: "a"}`, bad},
			"journal":      {"node/internal/ops/a/a.go", `package a; var w = odb.JournalWrite{Cursor: name}`, bad},
			"declared":     {"node/internal/ops/a/a.go", `package a; var c = lease.Config{Name: record.A.Name()}`, ok},
			"another Mark": {"node/internal/ops/a/a.go", `package a; func f() { fake.Mark(call) }`, ok},
			"forwarder":    {"node/internal/storage/link/calls.go", `package link; func f() { s.Mark(ctx, name) }`, ok},
			"library":      {"odb/a.go", `package odb; func f() { s.Mark(ctx, name) }`, ok},
		},
		"wiring is readable": {
			"one line":  {"node/a.go", "package node; var _ = T{A: 1, B: 2}", ok},
			"line each": {"node/a.go", "package node; var _ = T{\nA: 1,\nB: 2,\n}", ok},
			"crowded":   {"node/a.go", "package node; var _ = T{\nA: 1, B: 2,\n}", bad},
			"long":      {"node/a.go", "package node; var _ = T{A: 1, B: " + strings.Repeat("b", maxWiringLine) + "}", bad},
			"elsewhere": {"lb/a.go", "package lb; var _ = T{\nA: 1, B: 2,\n}", ok},
		},
		"node/api has few importers": {
			"connector": {"node/internal/connector/a/a.go", `package a; import "signalbox.internal/node/api"`, bad},
			"its base":  {"node/internal/connector/a/a.go", `package a; import "signalbox.internal/node/api/base"`, ok},
			"traffic":   {"node/internal/traffic/a/a.go", `package a; import "signalbox.internal/node/api"`, ok},
		},
		"imports follow the layers": {
			"lower layer":           {"node/internal/traffic/a/a.go", `package a; import "signalbox.internal/node/internal/storage/kv"`, ok},
			"same layer":            {"node/internal/traffic/a/a.go", `package a; import "signalbox.internal/node/internal/traffic/b"`, ok},
			"higher layer":          {"node/internal/storage/a/a.go", `package a; import "signalbox.internal/node/internal/traffic/b"`, bad},
			"admin API":             {"node/internal/ops/a/a.go", `package a; import "signalbox.internal/node/admin"`, bad},
			"handlers":              {"node/internal/storage/a/aadmin/a.go", `package aadmin; import "signalbox.internal/node/internal/ops/b"`, ok},
			"uses handlers":         {"node/internal/ops/a/a.go", `package a; import "signalbox.internal/node/internal/storage/a/aadmin"`, bad},
			"admin client":          {"node/internal/ops/a/a.go", `package a; import "signalbox.internal/node/admin/client"`, ok},
			"public uses internal":  {"node/service/a.go", `package service; import "signalbox.internal/node/internal/payload"`, bad},
			"desktop uses the node": {"app/a.go", `package app; import "signalbox.internal/node"`, bad},
			"similar name":          {"node/service/a.go", `package service; import "signalbox.internal/node/library2"`, bad},
			"root package":          {"odb/a.go", `package odb; import "signalbox.internal"`, bad},
			"other module":          {"odb/a.go", `package odb; import "signalbox.internals/x"`, ok},
			"test":                  {"odb/a_test.go", `package odb; import "signalbox.internal/node"`, ok},
			"test kit":              {"node/sdk/sdktest/a.go", `package sdktest; import "signalbox.internal/node"`, ok},
			"imports a test kit":    {"node/cli/a.go", `package cli; import "signalbox.internal/odb/odbtest"`, bad},
			"no layer":              {"node/internal/util/a.go", `package util`, bad},
			"ignored by the build":  {"util/a.go", "//go:build ignore\n\npackage main", ok},
		},
		"busy files are awaited": {
			"rename":        {"odb/a.go", `package odb; var _ = os.Rename(a, b)`, bad},
			"in a root":     {"odb/a.go", `package odb; var _ = w.root.Remove(a)`, bad},
			"hostfs":        {"odb/a.go", `package odb; var _ = hostfs.Rename(a, b)`, ok},
			"retried":       {"odb/a.go", `package odb; var _ = hostfs.Retry(func() error { return root.Remove(a) })`, ok},
			"after a retry": {"odb/a.go", `package odb; var _, _ = hostfs.Retry(f), os.Remove(a)`, bad},
			"Linux only":    {"odb/a_linux.go", `package odb; var _ = os.Remove(a)`, ok},
		},
		"Wails is at home": {
			"in the window": {"app/desktop/a.go", `package desktop; import "github.com/wailsapp/wails/v2"`, ok},
			"in the core":   {"app/a.go", `package app; import "github.com/wailsapp/wails/v2/pkg/runtime"`, bad},
			"in the root":   {"main.go", `package main; import "github.com/wailsapp/wails/v2"`, bad},
			"in a node":     {"node/a.go", `package node; import "github.com/wailsapp/wails/v2"`, bad},
		},
		"files are short": {
			"400 lines":       {"lb/a.go", "package lb" + strings.Repeat("\n", maxLines), ok},
			"401 lines":       {"lb/a.go", "package lb" + strings.Repeat("\n", maxLines+1), bad},
			"long TypeScript": {"node/sdk/a.ts", strings.Repeat("\n", maxLines+1), bad},
			"long test":       {"lb/a_test.go", "package lb" + strings.Repeat("\n", maxLines+1), ok},
			"long TS test":    {"node/sdk/a.test.ts", strings.Repeat("\n", maxLines+1), ok},
			"generated TS":    {"frontend/a.ts", "// Code generated by x. DO NOT EDIT.\n" + strings.Repeat("\n", maxLines+1), ok},
			"generated":       {"lb/a.go", "// Code generated by x. DO NOT EDIT.\n\npackage lb" + strings.Repeat("\n", maxLines+1), ok},
		},
		"no cgo": {
			"cgo":    {"lb/a.go", `package lb; import "C"`, bad},
			"no cgo": {"lb/a.go", `package lb; import "net"`, ok},
		},
		"no init function": {
			"init":   {"lb/a.go", `package lb; func init() {}`, bad},
			"method": {"lb/a.go", `package lb; type t int; func (t) init() {}`, ok},
		},
		"no panic": {
			"panic":   {"odb/a.go", `package odb; func f() { panic("x") }`, bad},
			"in test": {"lb/a_test.go", `package lb; func f() { panic("x") }`, ok},
			"recover": {"lb/a.go", `package lb; func f() { recover() }`, ok},
		},
		"paths are not patterns": {
			"variable": {"lb/a.go", `package lb; var a, _ = filepath.Glob(dir + "/*")`, bad},
			"literal":  {"lb/a.go", `package lb; var a, _ = filepath.Glob("/proc/*")`, ok},
		},
		"system errors are portable": {
			"any system": {"lb/a.go", `package lb; var a = syscall.ENOSPC`, bad},
			"Windows":    {"lb/a_windows.go", `package lb; var a = syscall.ENOSPC`, bad},
			"Win32 code": {"lb/a_windows.go", `package lb; var a = syscall.ERROR_ACCESS_DENIED`, ok},
			"Linux":      {"lb/a_linux.go", `package lb; var a = syscall.ENOSPC`, ok},
		},
		"no linkname": {
			"linkname": {"lb/a.go", "package lb\n\n//go:linkname now time.now\nfunc now()", bad},
			"noinline": {"lb/a.go", "package lb\n\n//go:noinline\nfunc now() {}", ok},
		},
		"no sleep in tests": {
			"sleep":       {"lb/a_test.go", `package lb; import "time"; func f() { time.Sleep(1) }`, bad},
			"in a bubble": {"lb/a_test.go", `package lb; import "time"; func f() { testkit.Bubble(nil, func() { time.Sleep(1) }) }`, ok},
			"bare bubble": {"lb/a_test.go", `package lb; import "testing/synctest"; func f() { synctest.Test(nil, func() {}) }`, bad},
			"beside one":  {"lb/a_test.go", `package lb; import "time"; func f() { testkit.Bubble(nil, func() {}); time.Sleep(1) }`, bad},
			"in code":     {"lb/a.go", `package lb; import "time"; func f() { time.Sleep(1) }`, ok},
			"own Sleep":   {"lb/a_test.go", `package lb; func f(c clock) { c.Sleep(1) }`, ok},
		},
		"waits have reasons": {
			"bare":        {"lb/a_test.go", `package lb; import "time"; func f() { <-time.After(1) }`, bad},
			"with reason": {"lb/a_test.go", `package lb; import "time"; func f() { <-time.After(1) } // the outage`, ok},
			"timeout":     {"lb/a_test.go", `package lb; import "time"; func f() { select { case <-time.After(1): } }`, ok},
		},
		"tests are repeatable": {
			"unseeded": {"lb/a_test.go", `package lb; import "math/rand/v2"; var n = rand.IntN(3)`, bad},
			"seeded":   {"lb/a_test.go", `package lb; import "math/rand/v2"; var n = rand.New(rand.NewPCG(1, 2)).IntN(3)`, ok},
			"in code":  {"lb/a.go", `package lb; import "math/rand/v2"; var n = rand.IntN(3)`, ok},
		},
		"nothing is left unfinished": {
			"in Go":         {"lb/a.go", "package lb // TODO: later", bad},
			"in TypeScript": {"node/sdk/a.ts", "// FIXME", bad},
			"in a word":     {"node/sdk/a.ts", "const METODOS = 1", ok},
		},
		"long conditions have names": {
			"4 terms":            {"lb/a.go", `package lb; func f(a, b bool) { if a && b || a == b || !a { } }`, ok},
			"5 terms":            {"lb/a.go", `package lb; func f(a, b bool) { if a && b || a == b || !a || b { } }`, bad},
			"in brackets":        {"lb/a.go", `package lb; func f(a, b bool) { if a && !(b || a || b || a) { } }`, bad},
			"in a loop":          {"lb/a.go", `package lb; func f(a, b bool) { for a && b && a && b && a { } }`, bad},
			"loop without one":   {"lb/a.go", `package lb; func f() { for { } }`, ok},
			"named":              {"lb/a.go", `package lb; func f(a, b bool) { all := a && b && a && b && a; if all { } }`, ok},
			"in a test":          {"lb/a_test.go", `package lb; func f(a, b bool) { if a && b && a && b && a { } }`, ok},
			"in the ODB's suite": {"odb/odbtest/a.go", `package odbtest; func f(a, b bool) { if a && b && a && b && a { } }`, ok},
		},
	}
	for rule, cases := range tests {
		for name, tc := range cases {
			t.Run(rule+"/"+name, func(t *testing.T) {
				f, err := parse(tc.path, tc.src)
				if err != nil {
					t.Fatal(err)
				}
				faults := rules[rule](f)
				if len(faults) != tc.faults {
					t.Fatalf("found %d faults, want %d: %q", len(faults), tc.faults, faults)
				}
				for _, fault := range faults {
					if !strings.HasPrefix(fault, tc.path) {
						t.Errorf("fault %q does not begin with the file's path", fault)
					}
				}
			})
		}
	}
	for rule := range rules {
		if len(tests[rule]) < 2 {
			t.Errorf("rule %q has no file here that breaks it and one that does not", rule)
		}
	}
}

func TestDocRuleCatches(t *testing.T) {
	tests := map[string]struct {
		dir, src string
		ok       bool
	}{
		"none":            {"lb", "package lb", false},
		"wrong beginning": {"lb", "// The lb package.\npackage lb", false},
		"other name":      {"lb", "// Package lbs balances.\npackage lb", false},
		"good":            {"lb", "// Package lb balances.\npackage lb", true},
		"command":         {"node/cmd/signalbox", "// Command signalbox is a node.\npackage main", true},
		"as a package":    {"node/cmd/signalbox", "// Package main is a node.\npackage main", false},
		"desktop":         {".", "// Command signalbox is the desktop app.\npackage main", true},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			f, err := parse(tc.dir+"/a.go", tc.src)
			if err != nil {
				t.Fatal(err)
			}
			if fault := docFault(tc.dir, []file{f}); (fault == "") != tc.ok {
				t.Errorf("docFault() = %q, want a fault: %t", fault, !tc.ok)
			}
		})
	}
}

func TestLinkRuleCatches(t *testing.T) {
	for dep, want := range map[string]bool{
		"runtime/cgo":                          true,
		"github.com/wailsapp/wails/v2/pkg":     true,
		"testing":                              true,
		module + "/app/desktop":                true,
		"runtime":                              false,
		"github.com/wailsapplication/x":        false,
		module + "/node/nodetester":            false,
		"github.com/google/go-cmp/cmp/testing": false,
	} {
		if got := linkFault(dep) != ""; got != want {
			t.Errorf("linkFault(%q) found a fault: %t, want %t", dep, got, want)
		}
	}
}
