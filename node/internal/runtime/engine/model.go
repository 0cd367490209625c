package engine

import "regexp"

// ModelModule is the file with the module that the node generates from a package's integration.yaml. An import of that
// YAML file loads it. Its folder prevents it from being an entry.
const ModelModule = ".signalbox/integration.ts"

// modelImport matches an import of the model's exports. A default import is that of its text.
var modelImport = regexp.MustCompile(`(\}|\*(\s*as\s+[\w$]+)?)\s*from\s*["'][./]+/integration\.yaml["']`)

// ImportsModel reports whether the code of a package needs [ModelModule].
func ImportsModel(files map[string][]byte) bool {
	for name, content := range files {
		if IsScript(name) && modelImport.Match(content) {
			return true
		}
	}
	return false
}
