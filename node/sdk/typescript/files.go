// Package typescript holds @signalbox/sdk: what services in TypeScript are
// written against, as an npm-shaped package of sources.
//
// It offers [Files], the package's files for the engine that bundles them and
// for editors. It runs nothing (node/internal/runtime/engine/quickjs does) and imports no other
// package of this module.
package typescript

import (
	"embed"
	"io/fs"
)

//go:embed package.json README.md lib.d.ts model.d.ts index.ts integration.ts test.ts src
var files embed.FS

// Files returns the files of @signalbox/sdk: package.json, README.md, index.ts
// and what they lead to, and lib.d.ts, which declares what the engine has of JavaScript.
func Files() fs.FS { return files }
