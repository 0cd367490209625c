package propose

import (
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/library/edi"
)

// Rename replaces the path of a field, and the paths below it, everywhere in a model other than in TypeScript expressions.
func Rename(m *model.Model, from, to string) error {
	old, errOld := model.ParsePath(from)
	now, errNow := model.ParsePath(to)
	if len(old) == 0 || len(now) == 0 {
		return errors.Join(fmt.Errorf("cannot rename %q to %q; both must be paths of fields", from, to), errOld, errNow)
	}
	replacePrefix(m, old, now)
	// A list is renamed with the last of its expected fields.
	oldLists, newLists := listsIn([]model.SourceField{{Path: from}}), listsIn([]model.SourceField{{Path: to}})
	for i, list := range slices.Backward(oldLists) {
		expected := func(f model.SourceField) bool { return !f.Optional && hasPrefix(pathOf(f.Path), pathOf(list)) }
		if len(oldLists) != len(newLists) || slices.ContainsFunc(m.Source.Fields, expected) {
			continue
		}
		replacePrefix(m, pathOf(list), pathOf(newLists[i]))
		// An earlier call may have moved this field with its list.
		if moved := slices.Concat(pathOf(newLists[i]), old[len(pathOf(list)):]); !hasElement(m.Source.Fields, moved) {
			replacePrefix(m, moved, now)
		}
	}
	return nil
}

func replacePrefix(m *model.Model, old, now model.Path) {
	renames := append(copiesOf(m, old, now), [2]model.Path{old, now})
	r := rewriter(func(path model.Path) model.Path {
		for _, rename := range renames {
			if hasPrefix(path, rename[0]) {
				return slices.Concat(rename[1], path[len(rename[0]):])
			}
		}
		return path
	})
	r.uses(m)
	r.fields(&m.Source)
}

// Repeat marks an element as a list. It becomes the list of records if nothing is outside it. Otherwise, a target
// that maps its values to single fields gets one result for each element.
func Repeat(m *model.Model, path string) error {
	if m.Source.Format == "hl7" {
		return repeatSegment(m, strings.TrimSuffix(path, "[]"))
	}
	element, err := model.ParsePath(strings.TrimSuffix(path, "[]"))
	if err != nil {
		return err
	}
	list := append(slices.Clip(element), model.Segment{List: true})
	if edi.IsStandard(m.Source.Format) && len(element) > 0 {
		repeatEDISegment(m, element)
		return nil
	}
	if slices.Contains(listsIn(m.Source.Fields), list.String()) {
		return nil
	}
	if len(element) == 0 || !slices.ContainsFunc(m.Source.Fields, func(f model.SourceField) bool { return hasPrefix(pathOf(f.Path), element) }) {
		return fmt.Errorf("the source has no element %q; use the start of a field's path", path)
	}
	replacePrefix(m, element, list)
	var targetFields []model.Field
	for _, t := range m.Targets {
		targetFields = append(targetFields, t.Fields...)
	}
	if m.Source.Records != "" || Records(m.Source.Fields, targetFields) != list.String() || Rebase(m, list.String()) != nil {
		repeatTargets(m, list)
	}
	return nil
}

func repeatTargets(m *model.Model, list model.Path) {
	for i, t := range m.Targets {
		if t.WritesHL7() && strings.TrimSpace(t.Example) == "" {
			repeatHL7Changes(t.Fields, list[0].Name)
			continue
		}
		inspect := rewriter(func(path model.Path) model.Path {
			if hasPrefix(path, list) && hasPrefix(list, pathOf(t.Each)) {
				m.Targets[i].Each = list.String()
			}
			return path
		})
		for _, f := range t.Fields {
			if listDepth(pathOf(f.To)) == 0 {
				inspect.value(f.Value)
			}
		}
	}
}

// rewriter changes paths into the source's records.
type rewriter func(model.Path) model.Path

var (
	groupRows   = model.Path{{Name: "$rows"}, {List: true}}
	placeholder = regexp.MustCompile(`\{\{|\{(?:\\.|[^\\|{}])+`)
)

func (r rewriter) path(text string) string {
	path, start := pathOf(text), 0
	if hasPrefix(path, groupRows) {
		start = len(groupRows)
	}
	if len(path) == start || isMetadata(text) {
		return text
	}
	return slices.Concat(path[:start], r(path[start:])).String()
}

func (r rewriter) template(text string) string {
	return placeholder.ReplaceAllStringFunc(text, func(match string) string {
		if match == "{{" {
			return match
		}
		return "{" + r.path(match[1:])
	})
}

func replaceAll(texts []string, replace func(string) string) {
	for i, text := range texts {
		texts[i] = replace(text)
	}
}

func (r rewriter) fields(s *model.Source) {
	var fields []model.SourceField
	seen := map[string]bool{"": true}
	for _, f := range s.Fields {
		if f.Path = r.path(f.Path); !seen[f.Path] {
			fields, seen[f.Path] = append(fields, f), true
		}
	}
	s.Fields = fields
}

func (r rewriter) value(v *model.Value) {
	if v == nil {
		return
	}
	v.From, v.Template, v.Each = r.path(v.From), r.template(v.Template), r.path(v.Each)
	r.condition(v.If)
	for i := range v.Args {
		r.value(&v.Args[i])
	}
}

func (r rewriter) values(named map[string]model.Value) {
	for name, v := range named {
		r.value(&v)
		named[name] = v
	}
}

func (r rewriter) condition(c *model.Condition) {
	if c == nil {
		return
	}
	c.Field, c.Other = r.path(c.Field), r.path(c.Other)
	for _, parts := range [][]model.Condition{c.All, c.Any} {
		for i := range parts {
			r.condition(&parts[i])
		}
	}
}

func (r rewriter) uses(m *model.Model) {
	for name, path := range m.Keys {
		m.Keys[name] = r.path(path)
	}
	if p := m.Source.Position; p != nil {
		p.Field = r.path(p.Field)
	}
	r.settings(reflect.ValueOf(&m.Steps).Elem(), false)
	for i := range m.Targets {
		r.target(&m.Targets[i])
	}
}

// settings rewrites the values and conditions in a step's settings, and their fields with the tag holds:"path".
func (r rewriter) settings(v reflect.Value, holdsPath bool) {
	switch setting := v.Addr().Interface().(type) {
	case *model.Value:
		r.value(setting)
	case *model.Condition:
		r.condition(setting)
	case *map[string]model.Value:
		r.values(*setting)
	case *string:
		if holdsPath {
			*setting = r.path(*setting)
		}
	default:
		r.members(v, holdsPath)
	}
}

func (r rewriter) members(v reflect.Value, holdsPath bool) {
	switch {
	case v.Kind() == reflect.Pointer && !v.IsNil():
		r.settings(v.Elem(), holdsPath)
	case v.Kind() == reflect.Slice:
		for _, element := range v.Seq2() {
			r.settings(element, holdsPath)
		}
	case v.Kind() == reflect.Struct:
		for field, member := range v.Fields() {
			if field.Tag.Get("holds") == "template" {
				member.SetString(r.template(member.String()))
			}
			r.settings(member, field.Tag.Get("holds") == "path")
		}
	}
}

func (r rewriter) target(t *model.Target) {
	t.Each = r.path(t.Each)
	replaceAll(t.OrderBy, r.path)
	r.condition(t.When)
	for _, f := range t.Fields {
		r.value(f.Value)
	}
	file := t.File
	if mail := t.Mail; mail != nil {
		replaceAll(mail.To, r.template)
		replaceAll(mail.Cc, r.template)
		mail.Subject, mail.Text, file = r.template(mail.Subject), r.template(mail.Text), mail.Attachment
		if mail.Table != nil {
			mail.Table.Footer = r.template(mail.Table.Footer)
		}
	}
	if file != nil {
		file.Name, file.Sheet = r.template(file.Name), r.template(file.Sheet)
	}
	if p := t.Publish; p != nil {
		p.Topic, p.Key = r.template(p.Topic), r.template(p.Key)
	}
}
