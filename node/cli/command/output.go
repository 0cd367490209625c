package command

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"signalbox.internal/node/cli/screen"
	numbers "signalbox.internal/node/library/number"
	"signalbox.internal/odb/message"
	"signalbox.internal/odb/yamltree"
)

// The forms of output.
const (
	OutputTable = "table"
	OutputJSON  = "json"
	OutputYAML  = "yaml"
)

// Show writes a result: v as JSON or YAML, or what human writes as a table.
func (a *App) Show(v any, human func(*screen.Screen)) error {
	switch a.Flags.Output {
	case OutputJSON:
		text, err := toJSON(v)
		if err != nil {
			return err
		}
		a.Out.Write(string(text))
	case OutputYAML:
		text, err := toYAML(v)
		if err != nil {
			return err
		}
		a.Out.Write(string(text))
	default:
		human(a.Out)
	}
	return a.Out.Err
}

// Note tells people how it went, on stderr, unless a program reads the output.
func (a *App) Note(format string, args ...any) {
	if a.Flags.Output == OutputTable {
		a.Err.Line(format, args...)
	}
}

// Warn tells people of something that they may have to look after, on stderr.
func (a *App) Warn(format string, args ...any) {
	a.Err.Line("%s "+format, append([]any{a.Err.Paint(screen.Yellow, "warning:")}, args...)...)
}

// NotNil makes sure that an empty list is written as [] and not as null.
func NotNil[T any](items []T) []T {
	if items == nil {
		return []T{}
	}
	return items
}

func toJSON(v any) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	if err := e.Encode(v); err != nil {
		return nil, fmt.Errorf("write JSON: %w", err)
	}
	return b.Bytes(), nil
}

// toYAML writes v with the names and the order that its JSON has.
func toYAML(v any) ([]byte, error) {
	text, err := json.Marshal(v)
	if err != nil {
		return nil, fmt.Errorf("write YAML: %w", err)
	}
	return JSONToYAML(text)
}

// JSONToYAML keeps the order of the fields.
func JSONToYAML(text []byte) ([]byte, error) {
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	tree, err := ordered(d)
	if err != nil {
		return nil, fmt.Errorf("write YAML: %w", err)
	}
	out, err := yaml.Dump(tree, yaml.WithLineWidth(-1), yaml.WithQuotePreference(yaml.QuoteDouble))
	if err != nil {
		return nil, fmt.Errorf("write YAML: %w", err)
	}
	return out, nil
}

// yaml11Value matches the strings that only YAML 1.1 reads as a boolean or a number.
var yaml11Value = regexp.MustCompile(`(?i)^(y|n|yes|no|on|off|[-+]?\d[\d_]*(:[0-5]?\d)+(\.[\d_]*)?)$`)

// ordered decodes one JSON value as a YAML node, which retains the order of keys.
func ordered(d *json.Decoder) (*yaml.Node, error) {
	t, err := d.Token()
	if err != nil {
		return nil, err
	}
	n := &yaml.Node{Kind: yaml.ScalarNode}
	switch t := t.(type) {
	case json.Delim:
		n.Kind = yaml.SequenceNode
		if t == '{' {
			n.Kind = yaml.MappingNode
		}
		for d.More() {
			child, err := ordered(d)
			if err != nil {
				return nil, err
			}
			n.Content = append(n.Content, child)
		}
		_, err = d.Token()
	case string:
		n.Tag, n.Value = "!!str", t
		if yaml11Value.MatchString(t) {
			n.Style = yaml.DoubleQuotedStyle
		}
	case json.Number:
		n.Value = yamlNumber(t)
	case bool:
		n.Value = strconv.FormatBool(t)
	default:
		n.Value = "null"
	}
	return n, err
}

// yamlNumber keeps every digit. Numbers with an exponent are written as YAML likes them.
func yamlNumber(n json.Number) string {
	if plain := numbers.Plain(n.String()); plain == n.String() || !numbers.Held(plain) {
		return plain
	}
	if f, err := n.Float64(); err == nil {
		return strconv.FormatFloat(f, 'g', -1, 64)
	}
	return n.String()
}

// ReadAll reads an input that a user named, at most limit bytes of it.
func ReadAll(r io.Reader, limit int64) ([]byte, error) {
	text, err := io.ReadAll(io.LimitReader(r, limit+1))
	if err != nil {
		return nil, err
	}
	if int64(len(text)) > limit {
		return nil, errors.New("the input is larger than " + screen.FormatBytes(limit))
	}
	return text, nil
}

// YAMLToJSON reads one YAML or JSON object.
func YAMLToJSON(text string) (json.RawMessage, error) {
	tree, err := yamltree.Read(text, yamltree.Options{Extended: true})
	if err != nil {
		return nil, err
	}
	obj, ok := tree.(map[string]any)
	if !ok {
		return nil, errors.New("expected an object")
	}
	raw, err := json.Marshal(obj)
	if err != nil {
		return nil, fmt.Errorf("read YAML: %w", err)
	}
	return raw, nil
}

// DecodeJSON reads exactly one JSON value and keeps numbers as they are written.
func DecodeJSON(text string) (any, error) {
	d := json.NewDecoder(strings.NewReader(text))
	d.UseNumber()
	var v any
	if err := d.Decode(&v); err != nil {
		return nil, err
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return nil, errors.New("unexpected text after the value")
	}
	return v, nil
}

// StateConsequences writes the consequences of a change to standard error, except those that were shown as warnings.
func (a *App) StateConsequences(consequences []message.Notice, warnings ...string) {
	for _, n := range consequences {
		if !slices.Contains(warnings, n.Text) {
			a.Err.Line("%s %s", a.Err.Paint(screen.Yellow, "consequence:"), screen.Clean(n.Text))
		}
	}
}
