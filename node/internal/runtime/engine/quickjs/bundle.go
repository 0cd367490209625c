package quickjs

import (
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"runtime"
	"slices"
	"strings"

	"github.com/evanw/esbuild/pkg/api"

	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/odb/textfile"
)

const (
	namespaceFiles = "package"   // the package's own files
	namespaceOwn   = "signalbox" // what the engine adds
	entryModule    = "entry"
	sdkModule      = "@signalbox/sdk"
	testModule     = "@signalbox/sdk/test"
	modelFile      = "integration.yaml"
)

// banner begins every bundle. Its first line is empty: the SDK is one line, so
// line 1 in a stack trace is the SDK's and all others are the package's.
const banner = "\n\"use strict\";"

// virtualRoot is esbuild's working directory for builds that read nothing from disk. It must be
// an absolute path, but need not exist.
func virtualRoot() string {
	if runtime.GOOS == "windows" {
		return `C:\`
	}
	return "/"
}

// bundle is a package as one script.
type bundle struct {
	code     string
	own      string // code without the SDK and npm dependencies, at the same positions
	mappings []byte // source map
	warnings []Message
}

// bundler makes one script of a package's files. Nothing is read from disk.
type bundler struct {
	src   Source
	stubs map[string]string // modules that the engine provides, by import path
	entry string            // the generated module that imports the package's files
	deps  *dependencies     // nil if the package has none
}

// serviceEntry generates the module that hands the exports of files to the engine.
func serviceEntry(files []string) string {
	var b, list strings.Builder
	for i, name := range files {
		fmt.Fprintf(&b, "import * as m%d from %s;\n", i, quote(name))
		fmt.Fprintf(&list, "%s: m%d, ", quote(name), i)
	}
	fmt.Fprintf(&b, "globalThis.__signalbox.collect({%s});\n", list.String())
	return b.String()
}

// stub generates the module that hands the engine's built-in exports to a bundle.
func stub(global string, exports []string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "const s = globalThis.__signalbox.%s;\n", global)
	for _, name := range exports {
		fmt.Fprintf(&b, "export const %s = s.%s;\n", name, name)
	}
	return b.String()
}

// quote writes a file name as a JavaScript text.
func quote(name string) string {
	text, err := json.Marshal(name)
	if err != nil {
		return `""`
	}
	return string(text)
}

func (b *bundler) run() (*bundle, error) {
	var err error
	if b.deps, err = dependenciesOf(b.src); err != nil {
		return nil, err
	}
	var defines map[string]string
	if b.deps != nil {
		defines = npmDefines()
	}
	result := api.Build(api.BuildOptions{
		EntryPoints: []string{entryModule}, Bundle: true, Write: false, Outfile: "bundle.js", AbsWorkingDir: virtualRoot(),
		Format: api.FormatIIFE, Platform: api.PlatformNeutral, Target: api.ES2023, TsconfigRaw: "{}", Define: defines,
		Sourcemap: api.SourceMapExternal, SourcesContent: api.SourcesContentExclude,
		Banner: map[string]string{"js": banner}, LegalComments: api.LegalCommentsNone, LogLevel: api.LogLevelSilent,
		Plugins: []api.Plugin{{Name: "signalbox", Setup: func(p api.PluginBuild) {
			p.OnResolve(api.OnResolveOptions{Filter: ".*"}, b.resolve)
			p.OnLoad(api.OnLoadOptions{Filter: ".*"}, b.load)
		}}},
	})
	if len(result.Errors) > 0 {
		return nil, engine.NewBuildError(b.src.Name, messagesOf(result.Errors)...)
	}
	out := &bundle{warnings: messagesOf(slices.DeleteFunc(result.Warnings, inDependency))}
	for _, f := range result.OutputFiles {
		if strings.HasSuffix(f.Path, ".map") {
			out.mappings = f.Contents
		} else {
			out.code = string(f.Contents)
		}
	}
	out.own = ownCode(out.code)
	out.code, err = withWeb(out.code)
	return out, err
}

// isRelative reports whether an import path is relative to the importing file.
func isRelative(specifier string) bool {
	return strings.HasPrefix(specifier, "./") || strings.HasPrefix(specifier, "../") || specifier == "." || specifier == ".."
}

// isBare reports whether an import path names an npm package or a Node.js module.
func isBare(specifier string) bool {
	return specifier != "" && !isRelative(specifier) && !strings.HasPrefix(specifier, "/") &&
		(!strings.ContainsAny(specifier, `:\`) || strings.HasPrefix(specifier, "node:"))
}

// resolve says which module an import means.
func (b *bundler) resolve(a api.OnResolveArgs) (api.OnResolveResult, error) {
	if a.Kind == api.ResolveEntryPoint {
		return api.OnResolveResult{Path: entryModule, Namespace: namespaceOwn}, nil
	}
	if a.Namespace == namespaceOwn { // the generated entry names files as they are
		return api.OnResolveResult{Path: a.Path, Namespace: namespaceFiles}, nil
	}
	if _, ok := b.stubs[a.Path]; ok {
		return api.OnResolveResult{Path: a.Path, Namespace: namespaceOwn}, nil
	}
	if file, ok := integrationFile(a); ok {
		return api.OnResolveResult{Path: file, Namespace: namespaceSDK, SideEffects: api.SideEffectsFalse}, nil
	}
	if a.Path == testModule {
		return refuse("%s can be imported only by files named *.test.ts", testModule)
	}
	if a.Namespace == namespaceNPM || isBare(a.Path) {
		return b.resolveDependency(a)
	}
	if isRelative(a.Path) {
		return b.resolveFile(path.Join(path.Dir(a.Importer), a.Path), a.Path)
	}
	return refuse("cannot import %q: a package can import only its own files (as ./name), npm packages and %s", a.Path, sdkModule)
}

// resolveFile finds the file that an import of the package's own files means: as
// written, with an extension added, a .ts file behind a .js name, or a folder's index.
func (b *bundler) resolveFile(name, written string) (api.OnResolveResult, error) {
	candidates := []string{name, name + ".ts", name + ".js", name + ".mts", name + ".mjs", name + ".json"}
	if stem, ok := strings.CutSuffix(name, "js"); ok && strings.HasSuffix(stem, ".") {
		candidates = append(candidates, stem+"ts")
	}
	if stem, ok := strings.CutSuffix(name, ".mjs"); ok {
		candidates = append(candidates, stem+".mts")
	}
	candidates = append(candidates, path.Join(name, "index.ts"), path.Join(name, "index.js"))
	if _, isCompiled := b.src.Files[engine.ModelModule]; isCompiled && name == modelFile {
		candidates = []string{engine.ModelModule}
	}
	for _, c := range candidates {
		if _, ok := b.src.Files[c]; ok {
			return api.OnResolveResult{Path: c, Namespace: namespaceFiles}, nil
		}
	}
	return refuse("cannot find %q: the package has no file %s (also tried .ts and .js)", written, name)
}

func refuse(format string, args ...any) (api.OnResolveResult, error) {
	return api.OnResolveResult{Errors: []api.Message{{Text: fmt.Sprintf(format, args...)}}}, nil
}

func (b *bundler) load(a api.OnLoadArgs) (api.OnLoadResult, error) {
	if a.Namespace == namespaceOwn {
		text := b.entry
		if a.Path != entryModule {
			text = b.stubs[a.Path]
		}
		return api.OnLoadResult{Contents: &text, Loader: api.LoaderJS}, nil
	}
	if a.Namespace == namespaceSDK {
		return loadSDKFile(a)
	}
	if a.Namespace == namespaceNPM {
		return b.loadDependency(a.Path), nil
	}
	text := string(b.src.Files[a.Path])
	if a.Path == engine.ModelModule {
		text += "\nexport default " + quote(string(b.src.Files[modelFile])) + ";"
	}
	loader := api.LoaderTS
	switch ext := path.Ext(a.Path); {
	case engine.IsScript(a.Path) && strings.HasSuffix(ext, "js"):
		loader = api.LoaderJS
	case engine.IsScript(a.Path), strings.HasSuffix(a.Path, ".d.ts"), strings.HasSuffix(a.Path, ".d.mts"):
	case ext == ".json":
		loader = api.LoaderJSON
	case slices.Contains(engine.TextExtensions(), ext):
		loader = api.LoaderText
	default:
		return api.OnLoadResult{Errors: []api.Message{{Text: fmt.Sprintf("cannot import %s: only .ts, .js, .json and text files (%s) can be imported", a.Path, strings.Join(engine.TextExtensions(), ", "))}}}, nil
	}
	if _, err := textfile.Decode(b.src.Files[a.Path]); err != nil && !b.src.Stored {
		return notText(a.Path, err)
	}
	return api.OnLoadResult{Contents: &text, Loader: loader}, nil
}

// notText refuses a file that is not in UTF-8, with the place.
func notText(name string, err error) (api.OnLoadResult, error) {
	m := api.Message{Text: err.Error()}
	if fault, ok := errors.AsType[*textfile.Fault](err); ok {
		m.Text = fault.Advice()
		m.Location = &api.Location{File: name, Namespace: namespaceFiles, Line: fault.Line, Column: fault.Column - 1}
	}
	return api.OnLoadResult{Errors: []api.Message{m}}, nil
}
