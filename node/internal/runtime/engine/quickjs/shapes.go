package quickjs

import (
	"slices"
	"strings"
)

// These bound the objects of [shapeRetainer] to about 40 kB per VM, and the search for one literal's keys.
const (
	maxShapes        = 48
	maxLiteralTokens = 1000
)

// shapeRetainer returns a statement that keeps one object alive for each prefix of the keys of the object
// literals that a bundle returns or pushes. QuickJS adds a literal's properties one by one, and builds a new
// shape at each step unless a live object has it. A wrong guess only wastes an object.
func shapeRetainer(code string) string {
	var objects []string
	tokens := tokensOf(code)
	for i := 2; i < len(tokens) && len(objects) < maxShapes; i++ {
		before, last := tokens[i-2].text, tokens[i-1].text
		isResult := last == "return" || last == "(" && (before == ">" || before == "push")
		if !isResult || tokens[i].text != "{" {
			continue
		}
		keys := literalKeys(tokens[i:min(len(tokens), i+maxLiteralTokens)])
		for n := range keys {
			if object := "{" + strings.Join(keys[:n+1], ":0,") + ":0}"; len(objects) < maxShapes && !slices.Contains(objects, object) {
				objects = append(objects, object)
			}
		}
	}
	return "\nglobalThis.__signalbox.retain([" + strings.Join(objects, ",") + "]);"
}

// literalKeys returns the quoted keys of the literal that tokens start with, up to the first spread or computed key.
func literalKeys(tokens []token) (keys []string) {
	depth := 0
	for i, t := range tokens[:len(tokens)-1] {
		switch {
		case t.kind != tokenOther:
			continue
		case strings.Contains("{[(", t.text):
			depth++
		case strings.Contains("}])", t.text):
			depth--
		}
		key, startsMember := tokens[i+1], i == 0 || depth == 1 && t.text == ","
		if depth == 0 || startsMember && (key.kind == tokenOther || key.text == "__proto__") {
			break
		}
		if startsMember {
			keys = append(keys, quote(key.text))
		}
	}
	return keys
}
