package definitions

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/cli/command"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textfile"
)

// edit is one change of a field as it is typed: field=value, field:=JSON,
// field+=item or field-=item.
type edit struct {
	field string // with dots between levels
	op    string // "=", ":=", "+=" or "-="
	value string
}

// parseEdit reads one argument of set.
func parseEdit(arg string) (edit, error) {
	i := strings.IndexByte(arg, '=')
	if i < 0 {
		return edit{}, command.Usagef("invalid argument %q: use field=value", arg)
	}
	e := edit{field: arg[:i], op: "=", value: arg[i+1:]}
	if i > 0 && strings.IndexByte(":+-", arg[i-1]) >= 0 {
		e.field, e.op = arg[:i-1], arg[i-1:i+1]
	}
	if e.field == "" || strings.HasPrefix(e.field, ".") || strings.HasSuffix(e.field, ".") {
		return edit{}, command.Usagef("invalid field name in %q: use field=value or object.field=value", arg)
	}
	return e, nil
}

// editor changes fields of a spec, guided by what the kind says about them.
type editor struct {
	fields []odb.Field
	read   func(name string) (string, error)  // content of a local file; "-" is standard input
	secret func(field string) (string, error) // a secret typed by the user or from standard input
	warn   func(text string)
	path   string // of the field that is being edited, as it was typed
}

// apply makes one change.
func (ed editor) apply(spec map[string]any, e edit) error {
	if handled, err := ed.setWSDL(spec, e); handled {
		return err
	}
	ed.path = e.field
	err := ed.object(spec, ed.fields, e.field, e)
	if err == nil {
		return nil
	}
	if command.ExitCode(err) != command.ExitFailed { // a file that is not there, say
		return fmt.Errorf("%s: %w", e.field, err)
	}
	return command.Usagef("%s: %w", e.field, err)
}

// object changes the field that rest names in obj.
func (ed editor) object(obj map[string]any, fields []odb.Field, rest string, e edit) error {
	name, inner, nested := strings.Cut(rest, ".")
	i := slices.IndexFunc(fields, func(f odb.Field) bool { return f.Name == name })
	if i < 0 {
		return unknownField(name, fields)
	}
	f := fields[i]
	if !nested {
		return ed.assign(obj, name, f, e)
	}
	switch f.Type {
	case odb.TypeObject:
		sub, _ := obj[name].(map[string]any)
		if sub == nil {
			sub = map[string]any{}
		}
		obj[name] = sub
		return ed.object(sub, f.Fields, inner, e)
	case odb.TypeMap:
		sub, _ := obj[name].(map[string]any)
		if sub == nil {
			sub = map[string]any{}
		}
		obj[name] = sub
		if f.Item != nil {
			return ed.entry(sub, *f.Item, inner, e)
		}
		value := odb.Field{Name: inner, Type: odb.TypeString}
		if f.Credentials && odb.IsCredential(inner) {
			value.Type = odb.TypeSecret
		}
		return ed.assign(sub, inner, value, e)
	case odb.TypeJSON:
		sub, ok := obj[name].(map[string]any)
		if !ok && obj[name] != nil {
			return fmt.Errorf("%s is not an object and has no nested fields", name)
		}
		if sub == nil {
			sub = map[string]any{}
		}
		obj[name] = sub
		key, _, _ := strings.Cut(inner, ".")
		return ed.object(sub, []odb.Field{{Name: key, Type: odb.TypeJSON}}, inner, e)
	case odb.TypeList:
		items, _ := obj[name].([]any)
		changed, err := ed.element(items, *f.Item, inner, e)
		obj[name] = changed
		return err
	default:
		return fmt.Errorf("%s has type %s and no nested fields", name, f.Type)
	}
}

// entry changes one object in a map, or a field of it. Its key may contain dots.
func (ed editor) entry(entries map[string]any, item odb.Field, rest string, e edit) error {
	dot := strings.LastIndexByte(rest, '.')
	if dot < 0 || entries[rest] != nil {
		return ed.assign(entries, rest, item, e)
	}
	sub, _ := entries[rest[:dot]].(map[string]any)
	if sub == nil {
		sub = map[string]any{}
	}
	entries[rest[:dot]] = sub
	return ed.object(sub, item.Fields, rest[dot+1:], e)
}

// element changes one element of a list, or a field of it; the number after the
// last one appends.
func (ed editor) element(items []any, item odb.Field, rest string, e edit) ([]any, error) {
	number, inner, nested := strings.Cut(rest, ".")
	n, err := strconv.Atoi(number)
	if err != nil || n < 0 || n > len(items) {
		return items, fmt.Errorf("invalid index %q for a list of length %d; indexes start at 0, and index %d appends", number, len(items), len(items))
	}
	holder := map[string]any{}
	if n < len(items) {
		holder[number] = items[n]
	}
	if nested {
		if item.Type != odb.TypeObject {
			return items, fmt.Errorf("element %s has type %s and no nested fields", number, item.Type)
		}
		sub, _ := holder[number].(map[string]any)
		if sub == nil {
			sub = map[string]any{}
		}
		holder[number] = sub
		err = ed.object(sub, item.Fields, inner, e)
	} else {
		err = ed.assign(holder, number, item, e)
	}
	if err != nil {
		return items, err
	}
	value, set := holder[number]
	switch {
	case !set && n < len(items):
		return slices.Delete(items, n, n+1), nil
	case !set:
		return items, nil
	case n < len(items):
		items[n] = value
		return items, nil
	}
	return append(items, value), nil
}

// assign sets, extends or takes away the field name of obj.
func (ed editor) assign(obj map[string]any, name string, f odb.Field, e edit) error {
	switch e.op {
	case ":=":
		value, err := command.DecodeJSON(e.value)
		if err != nil {
			return fmt.Errorf("%q is not valid JSON: %w", e.value, err)
		}
		if value == nil {
			delete(obj, name)
			return nil
		}
		obj[name] = value
		return nil
	case "+=", "-=":
		return ed.listEdit(obj, name, f, e)
	}
	value, err := ed.convert(f, e.value)
	if err != nil {
		return err
	}
	if value == nil {
		delete(obj, name)
		return nil
	}
	obj[name] = value
	return nil
}

func (ed editor) listEdit(obj map[string]any, name string, f odb.Field, e edit) error {
	if f.Type != odb.TypeList {
		return fmt.Errorf("%s applies only to lists, but this field has type %s; use %s=value", e.op, f.Type, e.field)
	}
	items, ok := obj[name].([]any)
	if !ok && obj[name] != nil {
		items = []any{obj[name]} // one element may be written without brackets
	}
	value, err := ed.convert(*f.Item, e.value)
	if err != nil {
		return err
	}
	if value == nil || value == "" {
		return errors.New("the item is empty")
	}
	same := func(x any) bool { return sameJSON(x, value) }
	if e.op == "+=" {
		if !slices.ContainsFunc(items, same) {
			items = append(items, value)
		}
		obj[name] = items
		return nil
	}
	if !slices.ContainsFunc(items, same) {
		return fmt.Errorf("the list does not contain %q", e.value)
	}
	obj[name] = slices.DeleteFunc(items, same)
	return nil
}

// convert turns typed text into the JSON value of a field; nil takes the field
// away, so that its default holds.
func (ed editor) convert(f odb.Field, value string) (any, error) {
	if f.Type == odb.TypeSecret {
		return ed.secretValue(value)
	}
	if name, ok := strings.CutPrefix(value, "@"); ok {
		content, err := ed.read(name)
		if err != nil && f.Name == "cron" && cronShortcut.MatchString(value) {
			return value, nil
		}
		if err != nil {
			return nil, err
		}
		value = textfile.TrimEnd(content)
		if f.Type == odb.TypeList && isCommaList(f) && !strings.HasPrefix(strings.TrimSpace(value), "[") {
			value = strings.ReplaceAll(textfile.Lines(value), "\n", ",")
		}
	}
	switch {
	case f.Type == odb.TypeString:
		return value, nil
	case f.Type == odb.TypeList:
		return ed.listValue(f, value)
	case value == "":
		return nil, nil
	}
	return scalar(f, value)
}

// cronShortcut matches values such as @daily, which name a file only if it exists.
var cronShortcut = regexp.MustCompile(`^@[A-Za-z]+( .*)?$`)

// isCommaList reports whether the items of a list are separated by commas.
func isCommaList(f odb.Field) bool { return !f.Multiline && f.Item.Type != odb.TypeObject }

// scalar reads a value that is neither text nor list.
func scalar(f odb.Field, value string) (any, error) {
	switch f.Type {
	case odb.TypeBoolean:
		if value != "true" && value != "false" {
			return nil, fmt.Errorf("must be true or false, not %q", value)
		}
		return value == "true", nil
	case odb.TypeInteger:
		if _, err := strconv.ParseInt(value, 10, 64); err != nil {
			return nil, fmt.Errorf("must be an integer, not %q", value)
		}
		return json.Number(strings.TrimPrefix(value, "+")), nil
	case odb.TypeNumber:
		if v, err := command.DecodeJSON(value); err == nil {
			if n, ok := v.(json.Number); ok {
				return n, nil
			}
		}
		return nil, fmt.Errorf("must be a number, not %q", value)
	case odb.TypeMap, odb.TypeObject:
		v, err := command.DecodeJSON(value)
		if _, ok := v.(map[string]any); err != nil || !ok {
			return nil, fmt.Errorf("has nested fields; use %s.NAME=value or a JSON object", f.Name)
		}
		return v, nil
	case odb.TypeJSON: // JSON is YAML, too, and a word alone is a text there
		v, err := odb.ParseYAML(value, 0)
		if err != nil {
			return nil, fmt.Errorf("is not valid JSON or YAML: %w", err)
		}
		return v, nil
	default: // duration, size: the node reads them
		return value, nil
	}
}

// listValue reads a JSON array, or items with commas between them. The items of a
// list of long texts (SQL statements, say) may have commas inside: it is one item.
func (ed editor) listValue(f odb.Field, value string) (any, error) {
	trimmed := strings.TrimSpace(value)
	if trimmed == "" {
		return []any{}, nil
	}
	if trimmed[0] == '[' {
		v, err := command.DecodeJSON(trimmed)
		if err != nil {
			return nil, fmt.Errorf("is not a JSON array: %w", err)
		}
		return v, nil
	}
	parts := []string{value}
	if isCommaList(f) {
		parts = strings.Split(value, ",")
	}
	items := []any{}
	for _, p := range parts {
		item, err := ed.convert(*f.Item, strings.TrimSpace(p))
		if err != nil {
			return nil, err
		}
		if item != nil && item != "" {
			items = append(items, item)
		}
	}
	return items, nil
}

// secretValue keeps a reference as one and takes clear text, which the node seals.
func (ed editor) secretValue(value string) (any, error) {
	for _, scheme := range []string{"env:", "file:", "cred:", "sealed:"} {
		if strings.HasPrefix(value, scheme) {
			return map[string]any{"ref": value}, nil
		}
	}
	name, fromFile := strings.CutPrefix(value, "@")
	var err error
	switch {
	case value == "":
		return nil, nil
	case value == "-":
		value, err = ed.secret(ed.path)
	case fromFile:
		value, err = ed.read(name)
		value = textfile.TrimEnd(value)
	default:
		ed.warn("the secret was passed on the command line, so it remains in the shell history and may have been visible to other users of this host. Use " + ed.path + "=- to be prompted for it, or " + ed.path + "=@FILE")
	}
	if err == nil && value == "" {
		err = errors.New("the secret is empty")
	}
	return value, err
}

func unknownField(name string, fields []odb.Field) error {
	var names []string
	for _, f := range fields {
		names = append(names, f.Name)
	}
	if near := odb.Nearest(name, names); near != "" {
		return fmt.Errorf("unknown field %q; did you mean %q?", name, near)
	}
	return fmt.Errorf("unknown field %q; valid fields are %s", name, strings.Join(names, ", "))
}

func sameJSON(a, b any) bool {
	x, errX := json.Marshal(a)
	y, errY := json.Marshal(b)
	return errX == nil && errY == nil && bytes.Equal(x, y)
}
