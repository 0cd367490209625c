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
	reasonType   = "reject.Reason"
	templateType = "message.Template"
	// germanMessages has the files that translate the server's sentences by their code.
	germanMessages = "frontend/src/text/messages"
)

var (
	placeholder = regexp.MustCompile(`\{(\w+)\}`)
	causeText   = regexp.MustCompile(`(?m)^  'cause\.(\w+)': '(.*)',$`)

	// englishParams are parts of an English sentence, so a translation can omit them. The page shows the original too.
	englishParams = []string{"advice", "choices", "details", "found", "place", "subject"}
)

// reason is a declared sentence.
type reason struct{ code, text string }

// reasonLiterals returns the reasons that a literal declares: itself, or the values of its map.
func reasonLiterals(lit *ast.CompositeLit, types []string) (found []ast.Expr) {
	if slices.Contains(types, nameOf(lit.Type)) {
		return []ast.Expr{lit}
	}
	if byKey, isMap := lit.Type.(*ast.MapType); isMap && slices.Contains(types, nameOf(byKey.Value)) {
		for _, entry := range lit.Elts {
			found = append(found, entry.(*ast.KeyValueExpr).Value)
		}
	}
	return found
}

// scanReasons returns the distinct sentences that have one of the types, sorted by code.
func scanReasons(t *testing.T, src *sources, types ...string) (all []reason) {
	t.Helper()
	for _, f := range src.files {
		for node := range ast.Preorder(f) {
			lit, isLiteral := node.(*ast.CompositeLit)
			if !isLiteral {
				continue
			}
			for _, declared := range reasonLiterals(lit, types) {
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

func writeSentences(t *testing.T, p *page, src *sources) {
	t.Helper()
	table := func(typeName string) {
		var rows [][]string
		for _, r := range scanReasons(t, src, typeName) {
			rows = append(rows, []string{code(r.code), prose(r.text)})
		}
		p.table([]string{"Code", "Sentence"}, rows)
	}
	table(reasonType)
	p.heading(2, "Other messages")
	p.paragraph("These are validation errors, warnings, the consequences of changes and the rejections of the admin API.")
	table(templateType)
}

// TestMessagesAreTranslated requires a German text for each sentence. It is either one of the pages' own texts for a
// cause, which can omit parameters, or else a translation of the sentence in [germanMessages].
func TestMessagesAreTranslated(t *testing.T) {
	t.Parallel()
	translations := germanSentences(t)
	own, params := germanCauses(t), sharedParams(scanReasons(t, parseSources(t), reasonType, templateType))
	for _, code := range slices.Sorted(maps.Keys(translations)) {
		if _, isDeclared := params[code]; !isDeclared || own[code] != "" {
			t.Errorf("%s: remove %s, which has no reason or has the text cause.%[2]s", germanMessages, code)
		}
	}
	for _, code := range slices.Sorted(maps.Keys(params)) {
		text := cmp.Or(own[code], translations[code])
		if text == "" {
			t.Errorf("%s: add a translation for %s", germanMessages, code)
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

// germanSentences returns the translations of all files, by code.
func germanSentences(t *testing.T) map[string]string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(root, germanMessages, "*.json"))
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]string{}
	for _, file := range files {
		var texts map[string]string
		if err := json.Unmarshal([]byte(readFile(t, file)), &texts); err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		for code, text := range texts {
			if all[code] != "" {
				t.Errorf("%s: another file translates %s too", file, code)
			}
			all[code] = text
		}
	}
	return all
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
