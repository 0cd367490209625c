package quickjs

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"github.com/evanw/esbuild/pkg/api"

	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/sdk/typescript"
)

// bundleSDK makes one line of script of @signalbox/sdk, from the file entry: it
// sets the global __signalbox, on which stubs and engine call.
func bundleSDK(entry string) (string, error) { return bundleLine(entry, "__signalbox") }

// bundleLine bundles a file of the SDK into a one-line script. If global is not empty, the
// script assigns the file's exports to it.
func bundleLine(entry, global string) (string, error) {
	files := typescript.Files()
	result := api.Build(api.BuildOptions{
		EntryPoints: []string{entry}, Bundle: true, Write: false, Outfile: "sdk.js", AbsWorkingDir: "/",
		Format: api.FormatIIFE, GlobalName: global, Platform: api.PlatformNeutral, Target: api.ES2023,
		// A field that is set without being defined first costs each call less.
		TsconfigRaw: `{"compilerOptions":{"useDefineForClassFields":false}}`, MinifyWhitespace: true, MinifySyntax: true, MinifyIdentifiers: true, LegalComments: api.LegalCommentsNone,
		Banner: map[string]string{"js": `"use strict";`}, LogLevel: api.LogLevelSilent,
		Plugins: []api.Plugin{{Name: "sdk", Setup: func(p api.PluginBuild) {
			p.OnResolve(api.OnResolveOptions{Filter: ".*"}, func(a api.OnResolveArgs) (api.OnResolveResult, error) {
				name := a.Path
				if a.Kind != api.ResolveEntryPoint {
					name = path.Join(path.Dir(a.Importer), a.Path) + ".ts"
				}
				return api.OnResolveResult{Path: name, Namespace: namespaceFiles}, nil
			})
			p.OnLoad(api.OnLoadOptions{Filter: ".*"}, func(a api.OnLoadArgs) (api.OnLoadResult, error) {
				text, err := fs.ReadFile(files, a.Path)
				if err != nil {
					return api.OnLoadResult{}, fmt.Errorf("read %s: %w", a.Path, err)
				}
				contents := string(text)
				return api.OnLoadResult{Contents: &contents, Loader: api.LoaderTS}, nil
			})
		}}},
	})
	if len(result.Errors) > 0 {
		return "", engine.NewBuildError(sdkModule, messagesOf(result.Errors)...)
	}
	code := strings.ReplaceAll(strings.TrimSpace(string(result.OutputFiles[0].Contents)), `"use strict";`+"\n", `"use strict";`)
	if strings.Contains(code, "\n") {
		return "", errors.New("the SDK's script has more than one line")
	}
	return code, nil
}
