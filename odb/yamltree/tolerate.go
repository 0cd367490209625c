package yamltree

import (
	"encoding/json"
	"regexp"
	"strings"

	"go.yaml.in/yaml/v4"
)

// Users' files and stored packages have forms that the parser would reject or silently alter.
// Most depend on one character, which is masked by moving it to a private-use plane.
const privatePlane = 0x100000

var (
	// version matches a directive, of which the parser accepts only version 1.1.
	version = regexp.MustCompile(`(?m)^%YAML `)
	// punctuation matches the values in "delimiter: ,", "unknown: ?" and "{empty: -}".
	punctuation = regexp.MustCompile(`(?m)^ *(?:- +)*(?:[\w.-]+: +|- +),|: \?|[-?][,\]}]`)
	// surrogatePair matches JSON's escape of a character such as an emoji.
	surrogatePair = regexp.MustCompile(`(?i)\\ud[89ab][0-9a-f]{2}\\ud[c-f][0-9a-f]{2}`)
	maskedPair    = regexp.MustCompile(`(?:\x{10005C}.{5}){2}`)
)

func maskSpecial(text string) string {
	return strings.Map(func(r rune) rune {
		if isSpecial(r) {
			return privatePlane + r
		}
		return r
	}, text)
}

// maskInvalid is only for a text that the parser has rejected, because it ignores the context.
func maskInvalid(text string) string {
	text = version.ReplaceAllString(text, "#$0")
	text = surrogatePair.ReplaceAllStringFunc(text, strings.NewReplacer(`\`, string(privatePlane+'\\')).Replace)
	return punctuation.ReplaceAllStringFunc(text, maskPunctuation)
}

// isSpecial reports a control character, which the parser rejects, or a line break of YAML 1.1.
func isSpecial(r rune) bool {
	if r < ' ' {
		return r != '\t' && r != '\n' && r != '\r'
	}
	return r == '\u0085' || r == '\u2028' || r == '\u2029' || r == '\ufffe' || r == '\uffff'
}

func maskPunctuation(match string) string {
	at := len(match) - 1
	if len(match) == 2 { // a comma or bracket follows
		at = 0
	}
	return match[:at] + string(privatePlane+rune(match[at])) + match[at+1:]
}

// unmask returns the original value of a scalar.
func unmask(n *yaml.Node) string {
	restore := func(r rune) rune {
		if original := r - privatePlane; original >= 0 && (isSpecial(original) || strings.ContainsRune(`,?-\%}:`, original)) {
			return original
		}
		return r
	}
	text := n.Value
	if n.Style&yaml.DoubleQuotedStyle != 0 {
		text = maskedPair.ReplaceAllStringFunc(text, func(pair string) string {
			_ = json.Unmarshal([]byte(`"`+strings.Map(restore, pair)+`"`), &pair) // maskInvalid has checked it
			return pair
		})
	}
	return strings.Map(restore, text)
}

// splitTightPair reads {a:1} as {a: 1}. The parser sees a key "a:1" without a value.
func splitTightPair(pair []*yaml.Node) []*yaml.Node {
	key, value := *pair[0], pair[1]
	name, rest, found := strings.Cut(key.Value, ":")
	var document yaml.Node
	if !found || key.Style != 0 || value.Tag != "!!null" || value.Value != "" {
		return pair
	}
	key.Value = strings.TrimRight(name, " ")
	if strings.HasPrefix(rest, "%") {
		return []*yaml.Node{&key, {Kind: yaml.ScalarNode, Tag: "!!str", Value: rest}}
	}
	if yaml.Load([]byte(rest), &document) != nil || len(document.Content) == 0 {
		return pair
	}
	return []*yaml.Node{&key, document.Content[0]}
}
