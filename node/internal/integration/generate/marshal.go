package generate

import (
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"signalbox.internal/node/internal/integration/model"
)

var (
	bareText  = regexp.MustCompile(`^[\pL$/_][\pL\pN$/_. -]*$`)
	blockText = regexp.MustCompile(`^[!-~][ -~\pL]*(\n[ -~\pL]+)+\n?$`)
)

// Marshal returns the text of [model.File], from which [Parse] reads the same model.
func Marshal(m model.Model) ([]byte, error) {
	m.Version = cmp.Or(m.Version, model.Version)
	root := encode(reflect.ValueOf(m))
	if depthOf(root) > maxYAMLDepth {
		return nil, fmt.Errorf("write %s: more than %d levels are nested", model.File, maxYAMLDepth)
	}
	text, err := yaml.Dump(root, yaml.WithIndent(2), yaml.WithLineWidth(-1))
	if len(text) > MaxSize {
		err = errTooLarge
	}
	if err != nil {
		return nil, fmt.Errorf("write %s: %w", model.File, err)
	}
	return text, nil
}

func depthOf(n *yaml.Node) (depth int) {
	for _, c := range n.Content {
		depth = max(depth, 1+depthOf(c))
	}
	return depth
}

func bareNode(text string) *yaml.Node { return &yaml.Node{Kind: yaml.ScalarNode, Value: text} }

func textNode(text string) *yaml.Node {
	n := bareNode(strings.ToValidUTF8(text, "\uFFFD"))
	switch {
	case blockText.MatchString(text):
		n.Style = yaml.LiteralStyle
	case !bareText.MatchString(text) || among(strings.ToLower(text), "true, false, null, yes, no, on, off"):
		n.Style = yaml.DoubleQuotedStyle
	}
	return n
}

func encode(v reflect.Value) *yaml.Node {
	switch v.Kind() {
	case reflect.Invalid:
		return bareNode("null")
	case reflect.Pointer, reflect.Interface:
		return encode(v.Elem())
	case reflect.Struct:
		return encodeStruct(v)
	case reflect.Map:
		n, keys := &yaml.Node{Kind: yaml.MappingNode}, v.MapKeys()
		slices.SortFunc(keys, func(a, b reflect.Value) int { return cmp.Compare(a.String(), b.String()) })
		for _, key := range keys {
			n.Content = append(n.Content, textNode(key.String()), encode(v.MapIndex(key)))
		}
		return n
	case reflect.Slice:
		n := &yaml.Node{Kind: yaml.SequenceNode}
		for i := range v.Len() {
			n.Content = append(n.Content, encode(v.Index(i)))
		}
		if v.Type().Elem().Kind() == reflect.String {
			n.Style = yaml.FlowStyle
		}
		return n
	case reflect.Float64:
		return bareNode(strconv.FormatFloat(v.Float(), 'f', -1, 64))
	default:
		if v.Kind() == reflect.String && v.Type() != reflect.TypeFor[json.Number]() {
			return textNode(v.String())
		}
		return bareNode(fmt.Sprint(v.Interface()))
	}
}

func encodeStruct(v reflect.Value) *yaml.Node {
	n := &yaml.Node{Kind: yaml.MappingNode}
	for i, name := range keysOf(v.Type()) {
		switch f := v.Field(i); {
		case f.IsZero(), f.Kind() == reflect.Slice && f.Len() == 0:
		case name == "null" && v.FieldByName("Constant").IsZero():
			n.Content = append(n.Content, bareNode("constant"), bareNode("null"))
		default:
			n.Content = append(n.Content, bareNode(name), encode(f))
		}
	}
	switch v.Interface().(type) {
	case model.Value, model.SourceField:
		if len(n.Content) == 2 && among(n.Content[0].Value, "from, path") {
			return n.Content[1]
		}
		n.Style = yaml.FlowStyle
	case model.Field, model.Total:
		n.Style = yaml.FlowStyle
	}
	return n
}
