package reference

import (
	"cmp"
	"encoding/json"
	"go/ast"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const (
	reasonType = "reject.Reason"
	// germanRejections translates the server's sentences by their code.
	germanRejections = "frontend/src/text/rejections/german.json"
)

var (
	placeholder = regexp.MustCompile(`\{(\w+)\}`)
	causeText   = regexp.MustCompile(`(?m)^  'cause\.(\w+)': '(.*)',$`)

	// englishParams are parts of an English sentence, so a translation can omit them. The page shows the original too.
	englishParams = []string{"advice", "choices", "details", "found", "place", "subject"}
)

// reason is a declared sentence of a rejection.
type reason struct{ code, text string }

// reasonLiterals returns the reasons that a literal declares: itself, or the values of its map.
func reasonLiterals(lit *ast.CompositeLit) (found []ast.Expr) {
	if nameOf(lit.Type) == reasonType {
		return []ast.Expr{lit}
	}
	if byKey, isMap := lit.Type.(*ast.MapType); isMap && nameOf(byKey.Value) == reasonType {
		for _, entry := range lit.Elts {
			found = append(found, entry.(*ast.KeyValueExpr).Value)
		}
	}
	return found
}

// scanReasons returns the distinct reasons, sorted by code.
func scanReasons(t *testing.T, src *sources) (all []reason) {
	t.Helper()
	for _, f := range src.files {
		for node := range ast.Preorder(f) {
			lit, isLiteral := node.(*ast.CompositeLit)
			if !isLiteral {
				continue
			}
			for _, declared := range reasonLiterals(lit) {
				code, hasCode := src.text(f.Name.Name, fieldOf(declared, "Code"), nil)
				text, hasText := src.text(f.Name.Name, fieldOf(declared, "Text"), nil)
				if !hasCode || !hasText {
					t.Errorf("%s: the code and the text of a reason must be constants", src.fset.Position(declared.Pos()))
				}
				all = append(all, reason{code, text})
			}
		}
	}
	slices.SortFunc(all, func(a, b reason) int { return cmp.Or(strings.Compare(a.code, b.code), strings.Compare(a.text, b.text)) })
	return slices.Compact(all)
}

func writeRejections(t *testing.T, p *page, src *sources) {
	t.Helper()
	var rows [][]string
	for _, r := range scanReasons(t, src) {
		rows = append(rows, []string{code(r.code), prose(r.text)})
	}
	p.table([]string{"Code", "Sentence"}, rows)
}

// TestRejectionsAreTranslated requires a German text for each reason. It is either one of the pages' own texts for a
// cause, which can omit parameters, or else a translation of the sentence in [germanRejections].
func TestRejectionsAreTranslated(t *testing.T) {
	t.Parallel()
	var translations map[string]string
	if err := json.Unmarshal([]byte(readFile(t, filepath.Join(root, germanRejections))), &translations); err != nil {
		t.Fatal(err)
	}
	own, params := germanCauses(t), sharedParams(scanReasons(t, parseSources(t)))
	for _, code := range slices.Sorted(maps.Keys(translations)) {
		if _, isDeclared := params[code]; !isDeclared || own[code] != "" {
			t.Errorf("%s: remove %s, which has no reason or has the text cause.%[2]s", germanRejections, code)
		}
	}
	for _, code := range slices.Sorted(maps.Keys(params)) {
		text := cmp.Or(own[code], translations[code])
		if text == "" {
			t.Errorf("%s: add a translation for %s", germanRejections, code)
			continue
		}
		if unknown := without(paramsOf(text), params[code]); len(unknown) > 0 {
			t.Errorf("the German text of %s uses %v, which a sentence with that code lacks", code, unknown)
		}
		if omitted := without(params[code], slices.Concat(paramsOf(text), englishParams)); own[code] == "" && len(omitted) > 0 {
			t.Errorf("the German text of %s omits %v", code, omitted)
		}
	}
}

// germanCauses returns the pages' German texts for causes, by code.
func germanCauses(t *testing.T) map[string]string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(root, "frontend/src/text/de/*.ts"))
	if err != nil {
		t.Fatal(err)
	}
	texts := map[string]string{}
	for _, file := range files {
		for _, match := range causeText.FindAllStringSubmatch(readFile(t, file), -1) {
			texts[match[1]] = match[2]
		}
	}
	return texts
}

// sharedParams returns, by code, the parameters that all of its sentences have.
func sharedParams(reasons []reason) map[string][]string {
	shared := map[string][]string{}
	for _, r := range reasons {
		params := paramsOf(r.text)
		if earlier, isKnown := shared[r.code]; isKnown {
			params = slices.DeleteFunc(params, func(name string) bool { return !slices.Contains(earlier, name) })
		}
		shared[r.code] = params
	}
	return shared
}

func paramsOf(text string) (names []string) {
	for _, match := range placeholder.FindAllStringSubmatch(text, -1) {
		names = append(names, match[1])
	}
	return names
}

func without(names, removed []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(removed, name) })
}
