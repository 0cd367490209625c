package shape

import (
	"encoding/json"
	"strconv"
	"strings"

	"signalbox.internal/node/library/number"
	"signalbox.internal/node/library/ordered"
)

// Fault is a number that its reader could not hold.
type Fault struct {
	Pointer string // RFC 6901
	Message string
}

// Digits makes texts of the numbers that the schema wants as such (format int64 and
// decimal) and reports whether there were any. With floats the reader is a script, whose
// numbers are 64-bit floats: those that it declares as numbers and could not hold are
// faults. long says that the value has numbers which no such float holds. The value is
// of ordered objects or maps, lists and json.Number.
func (s *Shape) Digits(value any, floats, long bool) (result any, changed bool, faults []Fault) {
	w := walk{floats: floats, all: floats && long}
	if s == nil || !s.deep && !w.all {
		return value, false, nil
	}
	result = w.value(s, value, nil)
	return result, w.changed, w.faults
}

type walk struct {
	floats  bool
	all     bool // look at every number, not only where digits are wanted
	changed bool
	faults  []Fault
}

// place is where a value is: its name or index in what holds it.
type place struct {
	in   *place
	name string
}

func (p *place) pointer() string {
	if p == nil {
		return ""
	}
	return p.in.pointer() + "/" + strings.NewReplacer("~", "~0", "/", "~1").Replace(p.name)
}

// inside names a place in another one; places are for faults, which only long numbers have.
func (w *walk) inside(at *place, name string) *place {
	if !w.all {
		return nil
	}
	return &place{at, name}
}

func (w *walk) value(s *Shape, value any, at *place) any {
	if s == nil || !s.deep && !w.all {
		return value
	}
	switch v := value.(type) {
	case json.Number:
		return w.number(s, v, at)
	case []any:
		item := s.item()
		for i := range v {
			v[i] = w.value(item, v[i], w.inside(at, strconv.Itoa(i)))
		}
	case map[string]any:
		for name, field := range v {
			v[name] = w.value(s.prop(name), field, w.inside(at, name))
		}
	case *ordered.Object:
		for name, field := range v.All() {
			v.Set(name, w.value(s.prop(name), field, w.inside(at, name)))
		}
	}
	return value
}

func (w *walk) number(s *Shape, n json.Number, at *place) any {
	want, text := s.takes(), n.String()
	numeric := want == 0 || want&(isInteger|isNumber) != 0
	if numeric && (want == 0 || number.Held(text)) {
		return n
	}
	for _, leaf := range s.leaves {
		if leaf.digits == "" {
			continue
		}
		w.changed = true
		if text = number.Plain(text); leaf.digits == "int64" && strings.Contains(text, ".") {
			text = strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
		}
		return text
	}
	whole := strings.Trim(text, "-0123456789") == ""
	switch {
	case !numeric || !w.floats:
	case want&isNumber == 0:
		w.faults = append(w.faults, Fault{at.pointer(), "has too many digits for an integer; the service must declare it as t.int64()"})
	case whole:
		w.faults = append(w.faults, Fault{at.pointer(), "has too many digits for a number; the service must declare it as t.decimal() or t.int64()"})
	}
	return n
}
