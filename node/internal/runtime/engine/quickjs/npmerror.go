package quickjs

import (
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/evanw/esbuild/pkg/api"

	"signalbox.internal/node/internal/runtime/engine"
)

// explain converts the errors of a scan to messages that name the dependency and the remedy.
func (s *scan) explain(errs []api.Message) []Message {
	var out []Message
	reported := map[string]bool{} // a dependency may import one module from many files
	for _, e := range errs {
		m := messagesOf([]api.Message{e})[0]
		quoted, unresolved := strings.CutPrefix(e.Text, "Could not resolve ")
		specifier, _ := strconv.Unquote(quoted) //nolint:errcheck // empty for other errors
		var pkg *manifest
		if e.Location != nil && m.File == "" {
			file := s.onDisk(e.Location.File)
			if name, own := s.ownFile(file); own {
				m.File, m.Line, m.Column = name, e.Location.Line, column(e.Location.LineText, e.Location.Column)
			} else if pkg = s.packageOf(file); pkg != nil {
				place := filepath.ToSlash(strings.TrimPrefix(file, pkg.dir))
				text := fmt.Sprintf("the npm package %s%s %s", pkg.Name, s.importedBy(pkg.Name), dependencyFault(specifier, e.Text))
				if reported[text] {
					continue
				}
				reported[text] = true
				m.Text = fmt.Sprintf("%s (%s%s:%d)", text, pkg.Name, place, e.Location.Line)
			}
		}
		if unresolved && pkg == nil && isBare(specifier) {
			m.Text = s.unresolvedOwn(specifier)
		}
		out = append(out, m)
	}
	return engine.NewBuildError("", out...).Messages
}

// unresolvedOwn explains why an import in one of the package's own files was not found.
func (s *scan) unresolvedOwn(specifier string) string {
	name := packageName(specifier)
	for dir := s.dir; !isNodeModule(specifier); dir = filepath.Dir(dir) {
		if s.manifestIn(filepath.Join(dir, "node_modules", filepath.FromSlash(name))) != nil {
			return fmt.Sprintf(`cannot import %q: the npm package %s does not export this path, or exports it only for Node.js; check the path, or run "npm install" to repair the installation`, specifier, name)
		}
		if dir == filepath.Dir(dir) {
			s.notInstalled = true
			break
		}
	}
	if strings.HasPrefix(specifier, "#") {
		return fmt.Sprintf(`cannot import %q: "imports" in package.json does not map it to a file`, specifier)
	}
	return unresolvedText(specifier)
}

// dependencyFault describes an error in a dependency. specifier is the import that was not
// found, if any.
func dependencyFault(specifier, text string) string {
	switch {
	case specifier == "":
		return "cannot be bundled: " + text
	case isNodeModule(specifier):
		return fmt.Sprintf("needs the Node.js module %q, which is not available to services; use a pure JavaScript package instead", specifier)
	case path.Ext(specifier) == ".node":
		return fmt.Sprintf("needs the native addon %q; use a pure JavaScript package instead", specifier)
	}
	return fmt.Sprintf(`needs %q, which is not installed; run "npm install" in the package's folder`, specifier)
}

// importedBy names the direct dependency through which a transitive one is imported.
func (s *scan) importedBy(name string) string {
	direct := slices.Sorted(slices.Values(s.uses[""]))
	if slices.Contains(direct, name) {
		return ""
	}
	for _, first := range direct {
		reached := []string{first}
		for i := 0; i < len(reached); i++ {
			for _, next := range s.uses[reached[i]] {
				if next == name {
					return ", a dependency of " + first + ","
				}
				if !slices.Contains(reached, next) {
					reached = append(reached, next)
				}
			}
		}
	}
	return ""
}

func (s *scan) tooLarge() Message {
	largest := s.largest()
	return Message{Text: fmt.Sprintf(`the npm dependencies exceed the %d bytes that the package's size limit leaves for them (largest: %s); import individual modules, such as "date-fns/format", instead of whole packages`,
		s.limit, strings.Join(largest[:min(3, len(largest))], ", "))}
}
