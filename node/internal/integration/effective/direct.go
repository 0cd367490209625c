package effective

import (
	"slices"

	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/internal/runtime/pipeline/direct"
)

// Direct returns the services of a package that runs from its YAML, or nil if it needs a script: for an expression,
// for edited code, or for further services.
func Direct(files map[string][]byte, result generate.Result) (services []engine.DirectService) {
	for name := range files {
		if engine.IsScriptEntry(name) && !slices.Contains(runtimeFiles, name) {
			return nil
		}
	}
	if result.Expressions > 0 || IsEdited(files) {
		return nil
	}
	programs := direct.New(generate.Load, result.Description)
	for _, s := range result.Services {
		handle := programs.Integration(s.OmitsTCPResult)
		if s.Queue >= 0 {
			handle = programs.Queue(s.Queue)
		}
		services = append(services, engine.DirectService{Name: s.Name, Doc: s.Doc, Timeout: s.Timeout, File: model.File, Uses: s.Uses, Handle: handle})
	}
	return services
}
