package generate

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"go.yaml.in/yaml/v4"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textfile"
)

// MaxSize is the limit of [model.File] in bytes.
const MaxSize = 4 << 20

const maxYAMLDepth = 64

var (
	errTooLarge = fmt.Errorf("the file exceeds %d MiB; shorten its sample or its examples", MaxSize>>20)
	jsonNumber  = regexp.MustCompile(`^-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$`)
	bareLiteral = regexp.MustCompile(`^([+-]?\d+(\.\d+)?|true|false)$`)
)

// retiredKeys lists the keys that no longer exist, by the type that had them. [Parse] drops them.
var retiredKeys = map[reflect.Type][]string{reflect.TypeFor[model.Model](): {"order"}}

// Parse reads [model.File]. It checks the structure; [Validate] checks the content.
func Parse(text []byte) (model.Model, error) {
	m, err := parse(text)
	if err != nil {
		return model.Model{}, fmt.Errorf("read %s: %w", model.File, err)
	}
	m.Name, m.Service = odb.CleanName(m.Name), odb.CleanName(m.Service)
	return m, nil
}

func parse(text []byte) (model.Model, error) {
	m := model.Model{Version: model.Version}
	root, err := parseTree(text)
	if err != nil {
		return m, err
	}
	// A newer version explains any unknown key.
	if _, v, _ := descend(root, "version"); v != nil && v.Value != strconv.Itoa(model.Version) {
		return m, errorAt(v, "the version is %.20q, but this release reads version %d; correct it, or upgrade Signalbox", v.Value, model.Version)
	}
	var d decoder
	if err := d.decode(root, reflect.ValueOf(&m).Elem(), 0); err != nil {
		return m, err
	}
	if n := d.literal; n != nil && m.Source.NoHeader {
		return m, errorAt(n, "%[1]s is ambiguous with no_header; write {from: %[1]s} for a column, or {constant: %[1]s}", n.Value)
	}
	return m, nil
}

func parseTree(raw []byte) (*yaml.Node, error) {
	if len(raw) > MaxSize {
		return nil, errTooLarge
	}
	text, err := textfile.Decode(raw)
	if err != nil {
		return nil, err
	}
	text = textfile.Lines(text)
	var root *yaml.Node
	for documents := yaml.NewDecoder(strings.NewReader(text)); ; {
		var document yaml.Node
		switch err := documents.Decode(&document); {
		case errors.Is(err, io.EOF) && root == nil:
			return nil, errors.New("the file is empty; it requires name, source and targets")
		case errors.Is(err, io.EOF):
			return root, nil
		case err != nil:
			return nil, syntaxError(text, err)
		case len(document.Content) == 0 || isNull(document.Content[0]):
		case root != nil:
			return nil, errorAt(&document, "a second document starts here; put each integration in its own folder")
		default:
			root = document.Content[0]
		}
	}
}

func syntaxError(text string, err error) error {
	e, ok := errors.AsType[*yaml.LoadError](err)
	if !ok {
		return err
	}
	if hint := textfile.YAMLSpaceHint(text, e.Mark.Line); hint != "" {
		return fmt.Errorf("line %d: invalid YAML%s", e.Mark.Line, hint)
	}
	return fmt.Errorf("line %d: %s; check the indentation, and put single quotes around text with brackets, braces, @, * or a colon", e.Mark.Line, e.Message)
}

// Lines returns the line of each problem in the text of its model. For a missing key, it is the parent's line.
func Lines(text []byte, problems []model.Problem) []int {
	root, _ := parseTree(text) //nolint:errcheck // without a tree, every line is 1
	return mapped(problems, func(p model.Problem) int {
		line := 1
		for n, rest := root, p.At; n != nil && rest != ""; {
			var key *yaml.Node
			if key, n, rest = descend(n, rest); key != nil {
				line = key.Line
			}
		}
		return line
	})
}

// descend finds the entry or element with which a dotted location starts.
func descend(n *yaml.Node, at string) (key, value *yaml.Node, rest string) {
	name, rest, _ := strings.Cut(at, ".")
	for i, c := range n.Content {
		switch {
		case n.Kind == yaml.SequenceNode && strconv.Itoa(i) == name:
			return c, c, rest
		case n.Kind == yaml.MappingNode && i%2 == 0 && c.Value == name:
			return c, n.Content[i+1], rest
		}
	}
	return nil, nil, ""
}

func errorAt(n *yaml.Node, format string, args ...any) error {
	return fmt.Errorf("line %d: %s", n.Line, fmt.Sprintf(format, args...))
}

func isBare(n *yaml.Node) bool { return n.Kind == yaml.ScalarNode && n.Style == 0 }

func isNull(n *yaml.Node) bool { return isBare(n) && (n.Value == "" || among(n.Value, "~, null")) }

// decoder reads each scalar as the type of its destination, so that 007 and NO stay text.
type decoder struct {
	literal *yaml.Node // an unquoted number that was read as a constant
}

func (d *decoder) decode(n *yaml.Node, v reflect.Value, depth int) error {
	switch {
	case depth > maxYAMLDepth:
		return errorAt(n, "more than %d levels are nested; compute a part in an earlier step", maxYAMLDepth)
	case n.Kind == yaml.AliasNode || n.Anchor != "" || n.Style&yaml.TaggedStyle != 0:
		return errorAt(n, "anchors, aliases and tags are not supported; put quotes around text that starts with &, * or !")
	case isNull(n):
		return nil
	}
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		return d.decode(n, v.Elem(), depth)
	case reflect.Struct, reflect.Map:
		return d.mapping(n, v, depth)
	case reflect.Slice:
		return d.list(n, v, depth)
	case reflect.Interface:
		value := reflect.New(untyped(n)).Elem()
		err := d.decode(n, value, depth)
		v.Set(value)
		return err
	default:
		return decodeScalar(n, v)
	}
}

// untyped returns the type of a value in the spec of a channel or job.
func untyped(n *yaml.Node) reflect.Type {
	switch {
	case n.Kind == yaml.MappingNode:
		return reflect.TypeFor[map[string]any]()
	case n.Kind == yaml.SequenceNode:
		return reflect.TypeFor[[]any]()
	case isBare(n) && among(strings.ToLower(n.Value), "true, false"):
		return reflect.TypeFor[bool]()
	case isBare(n) && jsonNumber.MatchString(n.Value):
		return reflect.TypeFor[json.Number]()
	}
	return reflect.TypeFor[string]()
}

func decodeScalar(n *yaml.Node, v reflect.Value) error {
	if n.Kind != yaml.ScalarNode {
		return errorAt(n, "expected a single value; put quotes around text that starts with a brace or a bracket")
	}
	switch v.Kind() {
	case reflect.Bool:
		if !among(strings.ToLower(n.Value), "true, yes, on, false, no, off") {
			return errorAt(n, "expected true or false")
		}
		v.SetBool(among(strings.ToLower(n.Value), "true, yes, on"))
	case reflect.Int:
		number, err := strconv.Atoi(n.Value)
		if err != nil {
			return errorAt(n, "expected a whole number, such as 2")
		}
		v.SetInt(int64(number))
	default:
		v.SetString(n.Value)
	}
	return nil
}

func (d *decoder) list(n *yaml.Node, v reflect.Value, depth int) error {
	elements := n.Content
	if n.Kind != yaml.SequenceNode {
		elements = []*yaml.Node{n}
	}
	if len(elements) > 10*maxFields {
		return errorAt(n, "the list has more than %d elements; shorten it", 10*maxFields)
	}
	v.Set(reflect.MakeSlice(v.Type(), len(elements), len(elements)))
	for i, element := range elements {
		if err := d.decode(element, v.Index(i), depth+1); err != nil {
			return err
		}
	}
	return nil
}

// shorthand reads a scalar that stands for a whole object.
func (d *decoder) shorthand(n *yaml.Node, v reflect.Value) bool {
	switch out := v.Addr().Interface().(type) {
	case *model.SourceField:
		out.Path = n.Value
	case *model.Value:
		if isBare(n) && bareLiteral.MatchString(n.Value) {
			out.Constant, d.literal = n.Value, n
		} else {
			out.From = n.Value
		}
	default:
		return false
	}
	return true
}

func (d *decoder) mapping(n *yaml.Node, v reflect.Value, depth int) error {
	if n.Kind == yaml.ScalarNode && d.shorthand(n, v) {
		return nil
	}
	if n.Kind != yaml.MappingNode {
		return errorAt(n, "expected keys with values; write each as KEY: VALUE, with a space after the colon")
	}
	if v.Kind() == reflect.Map {
		v.Set(reflect.MakeMap(v.Type()))
	}
	seen := map[string]bool{}
	for entry := range slices.Chunk(n.Content, 2) {
		key := entry[0]
		if key.Kind != yaml.ScalarNode {
			return errorAt(key, "a key must be text; put quotes around it")
		}
		if seen[key.Value] {
			return errorAt(key, "the key %.60q occurs twice; remove one, or start a new list element with a hyphen", key.Value)
		}
		seen[key.Value] = true
		if slices.Contains(retiredKeys[v.Type()], key.Value) {
			continue
		}
		value, err := destination(key, v)
		if err != nil {
			return err
		}
		if decodeNull(key.Value, entry[1], v) {
			continue
		}
		if err := d.decode(entry[1], value, depth+1); err != nil {
			return err
		}
		if v.Kind() == reflect.Map {
			v.SetMapIndex(reflect.ValueOf(key.Value), value)
		}
	}
	return nil
}

// decodeNull reads the word null under the keys for which it is a choice. Elsewhere, it leaves a key unset.
func decodeNull(key string, n *yaml.Node, owner reflect.Value) bool {
	if !isBare(n) || n.Value != "null" {
		return false
	}
	if value, ok := reflect.TypeAssert[*model.Value](owner.Addr()); ok && key == "constant" {
		value.Null = true
		return true
	}
	if f, ok := reflect.TypeAssert[*model.Field](owner.Addr()); ok && key == "on_empty" {
		f.OnEmpty = "null"
		return true
	}
	return false
}

func destination(key *yaml.Node, v reflect.Value) (reflect.Value, error) {
	if v.Kind() == reflect.Map {
		return reflect.New(v.Type().Elem()).Elem(), nil
	}
	names := keysOf(v.Type())
	if i := slices.Index(names, key.Value); i >= 0 {
		return v.Field(i), nil
	}
	if nearest := odb.Nearest(key.Value, names); nearest != "" {
		return v, errorAt(key, "unknown key %.60q; did you mean %s?", key.Value, nearest)
	}
	return v, errorAt(key, "unknown key %.60q; check its indentation, or use one of %s", key.Value, strings.Join(names, ", "))
}

// keysByType caches [keysOf], because reading the tags costs more than decoding a field.
var keysByType sync.Map

// keysOf returns the keys of a struct's fields. The result is read-only.
func keysOf(t reflect.Type) []string {
	cached, _ := keysByType.Load(t)
	names, ok := cached.([]string)
	if ok {
		return names
	}
	for f := range t.Fields() {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "-" { // such fields are last, so the indexes match
			names = append(names, name)
		}
	}
	keysByType.Store(t, names)
	return names
}
