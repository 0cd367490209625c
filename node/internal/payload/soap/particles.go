package soap

import (
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/payload/wsdl"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/ordered"
)

// pending holds the values of an object that have not been written. The content model consumes
// them, so elements appear in schema order regardless of the order of the properties.
type pending struct {
	t       *wsdl.Type
	object  *ordered.Object
	space   string // of the enclosing element
	values  map[*wsdl.Field][]any
	written map[*wsdl.Field]int
	extra   []string // properties for a wildcard
	total   int      // elements and extra properties written
}

// children writes the child elements of an object.
func (w *encoder) children(t *wsdl.Type, space string, o *ordered.Object) error {
	p := &pending{t: t, object: o, space: space}
	for key, value := range o.All() {
		if key == textKey || strings.HasPrefix(key, "@") {
			continue
		}
		f := t.FieldByKey(key)
		if f == nil && !t.Any && !t.Wildcard {
			return invalid("unknown property %s%s", fault.Quote(key), expected(t))
		}
		if f == nil {
			p.extra = append(p.extra, key)
			continue
		}
		if p.values == nil {
			p.values, p.written = map[*wsdl.Field][]any{}, map[*wsdl.Field]int{}
		}
		switch list, isList := value.([]any); {
		case value == nil && (!f.Element.Nillable && !w.encoded || f.List): // in SOAP encoding, any value can be nil
		case isList && f.List:
			if slices.Contains(list, nil) && !f.Element.Nillable {
				return within(key, invalid("contains null, but the element is not nillable"))
			}
			p.values[f] = list
		default:
			p.values[f] = []any{value}
		}
	}
	if t.Content != nil {
		if err := w.particle(t.Content, p); err != nil {
			return err
		}
	}
	for _, f := range t.Fields {
		switch {
		case !slices.ContainsFunc(p.values[f], func(v any) bool { return v != nil }):
		case p.written[f] > 0:
			return within(f.Key, invalid("has more than the %d items that the schema allows here", p.written[f]))
		default:
			return within(f.Key, invalid("is an alternative to another property that is set; the schema allows only one of them"))
		}
	}
	if len(p.extra) > 0 && !t.Any {
		return invalid("unknown property %s%s", fault.Quote(p.extra[0]), expected(t))
	}
	return w.extra(p)
}

func (w *encoder) extra(p *pending) error {
	for _, key := range p.extra {
		if err := w.undeclared(key, p.space, property(p.object, key), nil); err != nil {
			return err
		}
		p.total++
	}
	p.extra = nil
	return nil
}

func (w *encoder) particle(model *wsdl.Particle, p *pending) error {
	switch model.Kind {
	case wsdl.Wildcard:
		return w.extra(p)
	case wsdl.Single:
		return w.single(model, p)
	case wsdl.Sequence, wsdl.Choice:
	}
	for i := 0; i < model.Max && (i < model.Min || p.available(model) > 0); i++ {
		before, parts := p.total, model.Children
		if model.Kind == wsdl.Choice {
			var err error
			if parts, err = p.choose(model); err != nil {
				return err
			}
		}
		for _, part := range parts {
			if err := w.particle(part, p); err != nil {
				return err
			}
		}
		if p.total == before {
			break
		}
	}
	return nil
}

func (w *encoder) single(model *wsdl.Particle, p *pending) error {
	f := p.t.Field(model.Element.Name)
	values := p.values[f]
	n := min(len(values), model.Max)
	switch {
	case n == 0 && model.Min == 1 && model.Element.Nillable:
		return w.element(model.Element, nil)
	case n == 0 && model.Min > 0 && p.written[f] == 0:
		return invalid("%s is required", f.Key)
	case n < model.Min:
		return within(f.Key, invalid("has too few items; the schema requires at least %d", p.written[f]+model.Min))
	case n == 0:
		return nil
	}
	for i, value := range values[:n] {
		if err := w.element(model.Element, value); err != nil {
			if f.List {
				err = within("["+strconv.Itoa(p.written[f]+i)+"]", err)
			}
			return within(f.Key, err)
		}
	}
	p.values[f], p.written[f], p.total = values[n:], p.written[f]+n, p.total+n
	return nil
}

// available returns how well the remaining values match a particle: 0 if it can write none.
// A null counts for less than a value, so it never decides a choice against one.
func (p *pending) available(model *wsdl.Particle) (score int) {
	switch model.Kind {
	case wsdl.Single:
		switch values := p.values[p.t.Field(model.Element.Name)]; {
		case len(values) == 0:
			return 0
		case values[0] == nil:
			return 1
		}
		return 1 << 10
	case wsdl.Wildcard:
		return min(len(p.extra), 1) << 10
	case wsdl.Sequence, wsdl.Choice:
	}
	for _, child := range model.Children {
		score += p.available(child)
	}
	return score
}

// satisfied reports whether the remaining values include all that a particle requires.
func (p *pending) satisfied(model *wsdl.Particle) bool {
	switch {
	case model.Min == 0 || model.Kind == wsdl.Wildcard:
		return true
	case model.Kind == wsdl.Single:
		return p.available(model) > 0
	case model.Kind == wsdl.Choice:
		return len(model.Children) == 0 || slices.ContainsFunc(model.Children, p.satisfied)
	}
	return !slices.ContainsFunc(model.Children, func(child *wsdl.Particle) bool { return !p.satisfied(child) })
}

// choose returns the alternative that can write the most values, preferring a complete one.
func (p *pending) choose(choice *wsdl.Particle) ([]*wsdl.Particle, error) {
	best, bestScore := -1, 0
	for i, alternative := range choice.Children {
		score := 2 * p.available(alternative)
		if p.satisfied(alternative) {
			score++
		}
		if score > bestScore {
			best, bestScore = i, score
		}
	}
	if best >= 0 {
		return choice.Children[best : best+1], nil
	}
	var names []string
	for _, first := range choice.Children[:min(30, len(choice.Children))] {
		for len(first.Children) > 0 {
			first = first.Children[0]
		}
		if first.Element != nil {
			names = append(names, first.Element.Name.Local)
		}
	}
	if names == nil {
		return nil, nil
	}
	return nil, invalid("one of %s is required", strings.Join(names, ", "))
}
