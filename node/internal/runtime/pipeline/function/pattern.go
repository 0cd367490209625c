package function

import (
	"errors"
	"fmt"
	"regexp"
	"regexp/syntax"

	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// Limits of a pattern.
const (
	MaxPattern = 1000 // bytes
	maxMatches = 10_000
)

var (
	invalidPattern   = reject.Reason{Code: "invalid_pattern", Text: "extract: the pattern {value} is invalid; correct it"}
	differingMatches = reject.Reason{
		Code: "extract_ambiguous",
		Text: "extract: the text has both {value} and {other}; correct the input, or set the position of the match",
	}
	tooManyMatches = reject.Reason{
		Code: "too_many_matches",
		Text: "extract: the pattern has more than {limit} matches in the text; use a more specific pattern",
	}
)

var extractFunction = &Function{
	Name: "extract", Result: "text",
	Params: []Param{
		textParam,
		{Name: "pattern", Type: "text", Label: Text{"Pattern", "Muster"}, Constant: true},
		{Name: "position", Type: "integer", Optional: true, Label: positionParam.Label, Constant: true},
	},
	Title: Text{"find by pattern", "per Muster finden"},
	Description: Text{
		"Returns the part of a text that matches a pattern, or the pattern's first group. Without a position, differing matches reject the record.",
		"Liefert den Teil eines Textes, der zu einem Muster passt, oder dessen erste Gruppe. Ohne Position wird ein Datensatz mit verschiedenen Treffern abgelehnt.",
	},
	Examples: []Example{
		{list("Invoice INV-204 is due", `INV-(\d+)`), "204"},
		{list("12 x 30 x 45", `\d+`, "-1"), "45"},
		{list("Thank you", `\d+`), nil},
	},
	run: (*call).extract,
}

// CompilePattern compiles a pattern in the syntax of RE2, whose time is linear in the length of a text.
func CompilePattern(pattern string, ignoreCase bool) (*regexp.Regexp, error) {
	if len(pattern) > MaxPattern {
		return nil, fmt.Errorf("it exceeds the limit of %d bytes", MaxPattern)
	}
	compiled, err := regexp.Compile(pattern)
	if e, ok := errors.AsType[*syntax.Error](err); ok {
		return nil, fmt.Errorf("%s: %s", e.Code, e.Expr)
	}
	if err != nil || !ignoreCase {
		return compiled, err
	}
	return regexp.Compile("(?i)" + pattern)
}

// Matches returns what extract finds in a text, trimmed: for each match the first group that is part of it, or the whole
// match of a pattern without groups. It omits empty results.
func Matches(pattern *regexp.Regexp, text string) (results []string, err error) {
	matches := pattern.FindAllStringSubmatchIndex(text, maxMatches+1)
	if len(matches) > maxMatches {
		return nil, tooManyMatches.New("limit", maxMatches)
	}
	for _, bounds := range matches {
		if result := value.Trim(captured(text, bounds)); result != "" {
			results = append(results, result)
		}
	}
	return results, nil
}

func captured(text string, bounds []int) string {
	if len(bounds) == 2 {
		return text[bounds[0]:bounds[1]]
	}
	for i := 2; i < len(bounds); i += 2 {
		if bounds[i] >= 0 {
			return text[bounds[i]:bounds[i+1]]
		}
	}
	return ""
}

func (c *call) extract() (any, error) {
	text, source := c.trimmed(c.arg(0)), c.untrimmed(c.arg(1))
	if text == "" || source == "" {
		return nil, nil
	}
	if c.pattern == nil || c.pattern.String() != source {
		compiled, err := CompilePattern(source, false)
		if err != nil {
			return nil, invalidPattern.New("value", reject.Excerpt(source))
		}
		c.pattern = compiled
	}
	results, err := Matches(c.pattern, text)
	switch {
	case err != nil || len(results) == 0:
		return nil, err
	case c.operand(2).isPresent:
		return c.result(pieceAt(results, c.index("extract", 2))), nil
	}
	for _, other := range results[1:] {
		if other != results[0] {
			return nil, differingMatches.New("value", reject.Excerpt(results[0]), "other", reject.Excerpt(other))
		}
	}
	return c.result(results[0]), nil
}
