package threeway

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/wire/integrationapi"
)

// The values of [integrationapi.Conflict.Part].
const (
	partSource   = "source"
	partStep     = "step"
	partTarget   = "target"
	partSettings = "settings"
	partFile     = "file"
)

// maxText is the number of characters that a conflict shows of a value.
const maxText = 200

// place is a position in a version. The zero value is the whole version.
type place struct {
	path             []string // keys, and labels of elements
	part, name, kind string
	field            string
	setting          []string // the end of path, within the field or part
}

var (
	// expressions are the keys of values and conditions, whose members only make sense together.
	expressions = []string{"value", "filter", "that", "when", "where", "compute", "success_when", "payload"}
	// namedExpressions are the keys of objects whose members are values.
	namedExpressions = []string{"params", "match", "scope"}
	// openObjects are the keys of objects that mean the same whether they are absent or empty.
	openObjects = []string{"keys", "params", "scope", "queue_channel"}
	// kinds are the keys of which a part, a lookup or a job has one.
	kinds = []string{
		"filter", "check", "compute", "lookup", "list", "group", "changed",
		"sql", "statement", "http", "soap", "file", "mail", "publish", "hl7", "reply",
		"channel", "job", "query", "request", "table",
	}
	schedules = []string{"cron", "interval", "at"}
)

func (p place) member(key string) place {
	isRoot := len(p.path) == 0
	p.path, p.setting = append(slices.Clone(p.path), key), append(slices.Clone(p.setting), key)
	switch {
	case p.part == partFile:
		p.name, p.setting = key, nil
	case !isRoot:
	case key == triggerKey:
		p.part, p.setting = partSource, []string{"name"}
	default:
		parts := map[string]string{"source": partSource, "steps": partStep, "targets": partTarget, filesKey: partFile}
		if p.part = cmp.Or(parts[key], partSettings); p.part != partSettings {
			p.setting = nil
		}
	}
	return p
}

// element returns the place of a step, target or field. position counts from 1.
func (p place) element(value any, position int) place {
	name := nameOf(value)
	if len(p.path) == 1 {
		p.name, p.kind = name, kindOf(value)
	} else {
		p.field = name
	}
	p.path, p.setting = append(slices.Clone(p.path), cmp.Or(name, strconv.Itoa(position))), nil
	return p
}

// key returns the key of the object member at a distance from the end of the place, or "".
func (p place) key(distance int) string {
	if i := len(p.setting) - 1 - distance; i >= 0 {
		return p.setting[i]
	}
	return ""
}

// isList reports whether the place has steps, targets or fields.
func (p place) isList() bool {
	if len(p.path) == 1 {
		return p.part == partStep || p.part == partTarget
	}
	return !p.isInSpec() && (p.key(0) == "fields" || p.key(0) == "body")
}

// isInSpec reports whether the place is a setting of a channel or job.
func (p place) isInSpec() bool {
	return len(p.setting) > 1 && slices.Contains([]string{"channel", "job", "queue_channel"}, p.setting[0])
}

// hasMembers reports whether two values are merged member by member.
func (p place) hasMembers(a, b any) bool {
	if slices.Contains(expressions, p.key(0)) || slices.Contains(namedExpressions, p.key(1)) {
		return false
	}
	if p.isInSpec() || slices.Contains(openObjects, p.key(0)) {
		isObject := func(v any) bool { return v == nil || objectOf(v) != nil }
		return isObject(a) && isObject(b)
	}
	return objectOf(a) != nil && objectOf(b) != nil && p.variant(a) == p.variant(b)
}

// variant identifies the settings that exclude each other, such as the transports of a channel.
func (p place) variant(value any) string {
	switch o := objectOf(value); {
	case p.key(0) == "channel":
		return cmp.Or(textOf(o["transport"]), "http")
	case p.key(0) == "job":
		return fmt.Sprint(keysIn(o, schedules))
	case p.key(0) == "lookup", p.key(0) == "" && p.part != partFile:
		return fmt.Sprint(keysIn(o, kinds))
	}
	return ""
}

func keysIn(o object, keys []string) []string {
	return slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return o[key] == nil })
}

func kindOf(value any) string { return cmp.Or(keysIn(objectOf(value), kinds)...) }

// nameOf returns the name of a step, target or field. A step may have none.
func nameOf(value any) string {
	o := objectOf(value)
	return cmp.Or(textOf(o["name"]), textOf(o["to"]), textOf(o["path"]))
}

func (p place) conflict() integrationapi.Conflict {
	return integrationapi.Conflict{
		ID: strings.Join(p.path, "/"), Part: p.part, Name: p.name, Type: p.kind, Field: p.field, Setting: strings.Join(p.setting, "."),
	}
}

// text abbreviates the value at the place.
func (p place) text(value any) string {
	if p.field != "" && len(p.setting) == 0 && objectOf(value)["value"] != nil {
		value = objectOf(value)["value"]
	}
	text := []rune(describe(value))
	if len(text) > maxText {
		return string(text[:maxText]) + "…"
	}
	return string(text)
}

// describe returns a field as its path, a constant in quotes, and any other object as a list of its settings.
func describe(value any) string {
	var texts []string
	switch v := value.(type) {
	case nil:
		return ""
	case []any:
		for _, item := range v {
			texts = append(texts, describe(item))
		}
	case object:
		if constant := textOf(v["constant"]); len(v) == 1 && constant != "" {
			return `"` + constant + `"`
		}
		if path := cmp.Or(textOf(v["from"]), textOf(v["template"])); len(v) == 1 && path != "" {
			return path
		}
		for key, member := range v {
			format := "%s: %s"
			if objectOf(member) != nil {
				format = "%s: (%s)"
			}
			texts = append(texts, fmt.Sprintf(format, key, describe(member)))
		}
		slices.Sort(texts)
	default:
		return fmt.Sprint(v)
	}
	return strings.Join(texts, ", ")
}
