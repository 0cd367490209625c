package deploy

import (
	"context"
	"path"
	"regexp"
	"slices"

	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/odb"
)

// Engines are the engines of a node, by name. Each package runs on the one that [Source.Engine] names.
type Engines map[string]engine.Engine

// configure passes a snapshot to the engines that read definitions themselves.
func (engines Engines) configure(snap *odb.Snapshot) {
	for _, e := range engines {
		if reader, ok := e.(interface{ Configure(snap *odb.Snapshot) }); ok {
			reader.Configure(snap)
		}
	}
}

// Engine returns the name of the engine that runs the package.
func (s Source) Engine() string { return engine.Of(s.Files) }

// admitEngines asks the version gate before a Python package is stored or sent to other nodes.
// An older node would otherwise report it as a TypeScript package without sources.
func (d *Deployer) admitEngines(ctx context.Context, pkgs []odb.Package) error {
	for _, p := range pkgs {
		if p.Engine != engine.Python || d.admit == nil {
			continue
		}
		spec, err := odb.Encode(&odb.ServiceSpec{Engine: p.Engine, Package: p.Name, Hash: p.Hash})
		if err != nil {
			return err
		}
		return d.admit(ctx, []odb.Change{{Op: odb.Create, Kind: "service", Name: p.Services[0], Spec: spec}})
	}
	return nil
}

var (
	importsIntegration = regexp.MustCompile(`\b(from|import|require)[\s(]*["']@signalbox/sdk/integration["']`)
	setsListedOrder    = regexp.MustCompile(`\border:\s*["']listed["']`)
	setsLevelTwo       = regexp.MustCompile(`\bsdkLevel2\b`)
	setsLevelThree     = regexp.MustCompile(`\bsdkLevel3\b`)
)

// AdmitImports calls admit, unless that is nil, if a package imports the integration module, which older nodes lack.
// level is the highest that these packages require: 0, 1 for the listed order of targets, or their sdkLevel.
func AdmitImports(ctx context.Context, sources []Source, admit func(ctx context.Context, level int) error) error {
	var levels []int
	for _, s := range sources {
		if s.codeMatches(importsIntegration) {
			levels = append(levels, s.integrationLevel())
		}
	}
	if admit == nil || len(levels) == 0 {
		return nil
	}
	return admit(ctx, slices.Max(levels))
}

// IsOfThisRelease reports whether this release has generated the code of an integration, edited or not.
func (s Source) IsOfThisRelease() bool { return s.codeMatches(setsLevelThree) }

func (s Source) integrationLevel() int {
	switch {
	case s.IsOfThisRelease():
		return 3
	case s.codeMatches(setsLevelTwo):
		return 2
	case s.codeMatches(setsListedOrder):
		return 1
	}
	return 0
}

// codeMatches reports whether a TypeScript or JavaScript file of the package matches a pattern.
func (s Source) codeMatches(pattern *regexp.Regexp) bool {
	for name, content := range s.Files {
		if slices.Contains([]string{".ts", ".mts", ".js", ".mjs"}, path.Ext(name)) && pattern.Match(content) {
			return true
		}
	}
	return false
}

var declaresPython = regexp.MustCompile(`(?m)^(from|import) (signalbox|zato)\b`)

// ignoredPython warns about Python services in a package that runs on another engine.
func (s Source) ignoredPython() (warnings []engine.Message) {
	if s.Engine() == engine.Python {
		return nil
	}
	for _, name := range (engine.Source{Files: s.Files}).Names(engine.IsPythonSource) {
		if declaresPython.Match(s.Files[name]) {
			warnings = append(warnings, engine.Message{
				File: name, Text: "this file is ignored because the package has TypeScript or JavaScript in its root or in src; move it to a separate package",
			})
		}
	}
	return warnings
}
