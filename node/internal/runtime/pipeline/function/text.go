package function

import (
	"math"
	"strconv"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/convert"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// maxPadded limits the length that pad produces.
const maxPadded = 1000

var (
	invalidLength   = reject.Reason{Code: "invalid_length", Text: "pad: the length is {value}; expected 0 to 1000"}
	invalidPosition = reject.Reason{Code: "invalid_position", Text: "{function}: the position is {value}; the first is 1, and the last is -1"}
)

var (
	textParam      = Param{Name: "text", Type: "text", Joined: true}
	separatorParam = Param{Name: "separator", Type: "text", Label: Text{"Separator", "Trenntext"}, Constant: true}
	lengthLabel    = Text{"Length", "Länge"}
	positionParam  = Param{
		Name: "position", Type: "integer", Constant: true,
		Label: Text{"Position (1 is the first, -1 the last)", "Position (1 ist die erste, -1 die letzte)"},
	}
)

var textFunctions = []*Function{
	{
		Name: "join", Result: "text", Verbatim: true, KeepsPadding: true,
		Params: []Param{separatorParam, {Name: "text", Type: "text", Joined: true, Variadic: true}},
		Title:  Text{"join", "verbinden"},
		Description: Text{
			"Joins the texts that are not empty, with a separator between them.",
			"Verbindet die Texte, die nicht leer sind, mit einem Trenntext dazwischen.",
		},
		Examples: []Example{{list(", ", "Doe", nil, " John "), "Doe, John"}},
		run: func(c *call) (any, error) {
			return c.join(c.arg(0), c.args[min(len(c.args), 1):]), nil
		},
	},
	{
		Name: "prefix", Result: "text", Verbatim: true, KeepsPadding: true,
		Params:      []Param{{Name: "prefix", Type: "text", Label: Text{"Prefix", "Präfix"}, Constant: true}, textParam},
		Title:       Text{"add a prefix", "Präfix voranstellen"},
		Description: Text{"Puts a prefix before a text, unless that is empty.", "Stellt einem Text ein Präfix voran, wenn er nicht leer ist."},
		Examples:    []Example{{list("INV-", "17"), "INV-17"}, {list("INV-", nil), nil}},
		run: func(c *call) (any, error) {
			text := c.text(c.arg(1))
			if text == "" {
				return nil, nil
			}
			return c.result(c.untrimmed(c.arg(0)) + text), nil
		},
	},
	{
		Name: "upper", Params: []Param{textParam}, Result: "text", Verbatim: true, KeepsPositions: true, KeepsPadding: true,
		Title:       Text{"upper case", "Großbuchstaben"},
		Description: Text{"Converts a text to upper case.", "Wandelt einen Text in Großbuchstaben um."},
		Examples:    []Example{{list("Straße"), "STRASSE"}},
		run:         func(c *call) (any, error) { return c.result(value.Upper(c.text(c.arg(0)))), nil },
	},
	{
		Name: "lower", Params: []Param{textParam}, Result: "text", Verbatim: true, KeepsPositions: true, KeepsPadding: true,
		Title:       Text{"lower case", "Kleinbuchstaben"},
		Description: Text{"Converts a text to lower case.", "Wandelt einen Text in Kleinbuchstaben um."},
		Examples:    []Example{{list("Ada@Example.com"), "ada@example.com"}},
		run:         func(c *call) (any, error) { return c.result(value.Lower(c.text(c.arg(0)))), nil },
	},
	{
		Name: "length", Params: []Param{textParam}, Result: "integer", Verbatim: true,
		Title:       Text{"length", "Länge"},
		Description: Text{"Counts the characters of a text. An empty one has 0.", "Zählt die Zeichen eines Textes. Ein leerer hat 0."},
		Examples:    []Example{{list(" Köln "), "4"}, {list(nil), "0"}},
		run:         func(c *call) (any, error) { return strconv.Itoa(convert.CharacterCount(c.text(c.arg(0)))), nil },
	},
	{
		Name: "substring", Result: "text", CountsPositions: true, KeepsPadding: true,
		Params: []Param{textParam, positionParam, {Name: "length", Type: "integer", Optional: true, Label: lengthLabel, Constant: true}},
		Title:  Text{"extract characters", "Zeichen entnehmen"},
		Description: Text{
			"Returns the characters from a position: all of them, or at most the length.",
			"Liefert die Zeichen ab einer Position: alle oder höchstens so viele wie die Länge.",
		},
		Examples: []Example{{list("DE-10115", "4", "2"), "10"}, {list("DE-10115", "-3"), "115"}},
		run: func(c *call) (any, error) {
			text := c.spaced(c.arg(0))
			text = text[offsetOf(text, c.index("substring", 1)):]
			if length := c.operand(2); length.isPresent {
				text = text[:offsetOf(text, length.float())]
			}
			return c.result(text), nil
		},
	},
	{
		Name: "replace", Result: "text", Verbatim: true, KeepsPositions: true, KeepsPadding: true,
		Params: []Param{
			textParam,
			{Name: "old", Type: "text", Label: Text{"Search for", "Suchen nach"}, Constant: true},
			{Name: "new", Type: "text", Optional: true, Label: Text{"Replace with", "Ersetzen durch"}, Constant: true},
		},
		Title: Text{"replace", "ersetzen"},
		Description: Text{
			"Replaces each occurrence of a text. Without a replacement, it removes them.",
			"Ersetzt jedes Vorkommen eines Textes. Ohne Ersatz wird es entfernt.",
		},
		Examples: []Example{{list("a-b-c", "-", "/"), "a/b/c"}, {list("DE89 3704 0044", " "), "DE8937040044"}},
		run: func(c *call) (any, error) {
			old, text := c.untrimmed(c.arg(1)), c.text(c.arg(0))
			if old == "" || text == "" {
				return c.result(text), nil
			}
			return c.replace(searchable(text, old), old, c.untrimmed(c.arg(2)))
		},
	},
	{
		Name: "split", Params: []Param{textParam, separatorParam, positionParam}, Result: "text", CountsPositions: true,
		Title: Text{"split and pick a part", "teilen und einen Teil wählen"},
		Description: Text{
			"Splits a text at a separator, and returns the trimmed part at a position. An empty separator splits it into words.",
			"Teilt einen Text am Trenntext und liefert den Teil an einer Position. Ein leerer Trenntext teilt ihn in Wörter.",
		},
		Examples: []Example{{list("Doe, John", ",", "2"), "John"}, {list("Ada  King Lovelace", "", "-1"), "Lovelace"}},
		run: func(c *call) (any, error) {
			whole := c.spaced(c.arg(0))
			if whole == "" {
				return nil, nil
			}
			pieces := piecesOf(whole, c.untrimmed(c.arg(1)))
			return c.result(value.Trim(pieceAt(pieces, c.index("split", 2)))), nil
		},
	},
	extractFunction,
	{
		Name: "pad", Result: "text", Verbatim: true, KeepsPadding: true,
		Params: []Param{
			textParam,
			{Name: "length", Type: "integer", Label: lengthLabel, Constant: true},
			{Name: "character", Type: "text", Optional: true, Label: Text{"Character (default 0)", "Zeichen (Standard 0)"}, Constant: true},
		},
		Title: Text{"pad on the left", "links auffüllen"},
		Description: Text{
			"Adds a character on the left up to a length, by default 0. Zeros follow the sign of a number.",
			"Füllt links mit einem Zeichen bis zu einer Länge auf, standardmäßig mit 0. Nullen folgen dem Vorzeichen einer Zahl.",
		},
		Examples: []Example{{list("-5", "5"), "-0005"}, {list("17", "4", "*"), "**17"}},
		run: func(c *call) (any, error) {
			text, filler, length := c.text(c.arg(0)), c.untrimmed(c.arg(2)), c.operand(1)
			if text == "" {
				return nil, nil
			}
			size := length.float()
			if math.IsNaN(size) || size < 0 || size > maxPadded {
				return nil, invalidLength.New("value", length.cited())
			}
			return c.result(padded(text, int(size), filler[:offsetOf(filler, 1)])), nil
		},
	},
}

// text reads a text that becomes part of the result. It is "" if it is blank.
func (c *call) text(v any) string {
	if c.verbatim {
		return c.spaced(v)
	}
	return c.trimmed(v)
}

func (c *call) trimmed(v any) string {
	text, err := convert.TextOf(v, "")
	c.fail(err)
	return text
}

// spaced retains the spaces around a value that is not blank.
func (c *call) spaced(v any) string {
	word := c.trimmed(v)
	if element, ok := v.(*value.Object); ok {
		v = element.Get("#text")
	}
	if whole, ok := v.(string); ok && word != "" {
		return whole
	}
	return word
}

// untrimmed reads a text such as a separator, which may consist of spaces.
func (c *call) untrimmed(v any) string {
	if text, ok := v.(string); ok {
		return text
	}
	return c.trimmed(v)
}

// result returns a text as a value. It returns the first argument if that is the same, which saves an allocation.
func (c *call) result(text string) any {
	switch text {
	case "":
		return nil
	case value.AsString(c.arg(0)):
		return c.arg(0)
	}
	return value.JoinPairs(text)
}

// index returns that of a position, which counts from 1, or from the end if it is negative.
func (c *call) index(function string, argument int) float64 {
	position := c.operand(argument)
	number := position.float()
	switch {
	case number > 0:
		return number - 1
	case number < 0:
		return number
	}
	c.fail(invalidPosition.New("function", function, "value", position.cited()))
	return 0
}

// pieceAt returns the piece with an index, which counts from the end if it is negative, or "".
func pieceAt(pieces []string, index float64) string {
	if index = math.Trunc(index); index < 0 {
		index += float64(len(pieces))
	}
	if index < 0 || index >= float64(len(pieces)) {
		return ""
	}
	return pieces[int(index)]
}

// offsetOf returns the bytes before the character with an index, which counts from the end if it is negative.
func offsetOf(text string, index float64) (offset int) {
	if index = math.Trunc(index); index < 0 {
		index += float64(convert.CharacterCount(text))
	}
	for ; index > 0 && offset < len(text); index-- {
		_, size := value.DecodeRune(text[offset:])
		offset += size
	}
	return offset
}

func (c *call) replace(text, old, replacement string) (any, error) {
	if growth := len(replacement) - len(old); growth > 0 {
		if err := c.budget.Spend(strings.Count(text, old) * growth); err != nil {
			return nil, err
		}
	}
	return c.result(strings.ReplaceAll(text, old, replacement)), nil
}

func (c *call) join(separator any, values []any) any {
	texts := make([]string, 0, 8)
	for _, v := range values {
		if text := c.text(v); text != "" {
			texts = append(texts, text)
		}
	}
	between := c.untrimmed(separator)
	if c.fail(c.budget.Spend(max(len(texts)-1, 0) * len(between))); c.err != nil {
		return nil
	}
	return c.result(strings.Join(texts, between))
}

// JoinList is the function join for the texts of all elements of a list. Each of elements is a list of texts.
func JoinList(separator any, elements []any, verbatim bool, budget pipeline.Budget) (any, error) {
	values := make([]any, 0, len(elements))
	for _, element := range elements {
		if texts, isList := element.([]any); isList {
			values = append(values, texts...)
		} else {
			values = append(values, element)
		}
	}
	c := call{verbatim: verbatim, budget: budget}
	joined := c.join(separator, values)
	if c.err == nil {
		return joined, nil
	}
	return nil, c.err
}

// piecesOf does not count the spaces around words as empty pieces.
func piecesOf(text, separator string) []string {
	switch separator {
	case "":
		return strings.FieldsFunc(text, value.IsSpace)
	case " ":
		text = value.Trim(text)
	}
	return strings.Split(searchable(text, separator), separator)
}

// searchable returns a text in which an unpaired surrogate also matches half of a character, as in JavaScript.
func searchable(text, wanted string) string {
	if utf8.ValidString(wanted) {
		return text
	}
	return value.SplitPairs(text)
}

func padded(text string, length int, character string) string {
	count := max(length-convert.CharacterCount(text), 0)
	switch {
	case character != "" && character != "0":
		return strings.Repeat(character, count) + text
	case isSignedNumber(text):
		return text[:1] + strings.Repeat("0", count) + text[1:]
	}
	return strings.Repeat("0", count) + text
}

func isSignedNumber(text string) bool {
	return (text[0] == '-' || text[0] == '+') && text[len(text)-1]-'0' <= 9 && strings.Trim(text[1:], "0123456789.,") == ""
}
