package odb

import (
	"bytes"
	"encoding/json"
	"regexp"
	"strconv"
	"strings"
)

// FieldDiff is one field that differs between two specs.
type FieldDiff struct {
	Pointer string          `json:"pointer"`
	Before  json.RawMessage `json:"before,omitempty"` // absent: not set (default)
	After   json.RawMessage `json:"after,omitempty"`  // absent: not set (default)
}

// Diff compares two canonical specs field by field; either may be nil. Sealed
// secrets are shown as "•••", so a changed one shows that it changed and no more.
// Of long texts only the lines from the first to the last one that differs are shown.
// A field that stays bound to the same variable is shown with its values, if they differ.
func Diff(before, after json.RawMessage) []FieldDiff {
	a, b := specTree(before), specTree(after)
	d := differ{before: takeValues(a), after: takeValues(b)}
	d.value(a, b, "")
	return d.out
}

// differ collects differences; before and after are the values of bindings, by pointer.
type differ struct {
	before, after map[string]any
	out           []FieldDiff
}

// takeValues removes the values of its bindings from a parsed spec and returns them.
func takeValues(tree any) map[string]any {
	spec, _ := tree.(map[string]any)
	values, _ := spec[valuesMember].(map[string]any)
	delete(spec, valuesMember)
	return values
}

// specTree parses a canonical spec; nil when there is none.
func specTree(spec json.RawMessage) any {
	if len(spec) == 0 {
		return nil
	}
	tree, err := parseObject(spec)
	if err != nil {
		return string(spec)
	}
	return tree
}

func (d *differ) value(a, b any, at string) {
	was, now := d.before[at], d.after[at]
	if was == nil && now == nil {
		d.unbound(a, b, at)
		return
	}
	if bytes.Equal(plainJSON(a), plainJSON(b)) {
		a, b = was, now
	}
	d.leaf(a, b, at)
}

func (d *differ) unbound(a, b any, at string) {
	am, aok := a.(map[string]any)
	bm, bok := b.(map[string]any)
	objects := (aok || a == nil) && (bok || b == nil) && (aok || bok) && // one of them may be missing
		(at == "" || len(am)+len(bm) > 0)
	if objects && !isRef(am) && !isRef(bm) {
		keys := map[string]bool{}
		for k := range am {
			keys[k] = true
		}
		for k := range bm {
			keys[k] = true
		}
		for _, k := range sortedKeys(keys) {
			d.value(entry(am, k), entry(bm, k), at+"/"+escapePointer(k))
		}
		return
	}
	al, aok := a.([]any)
	bl, bok := b.([]any)
	if aok && bok && len(al) == len(bl) {
		for i := range al {
			d.value(al[i], bl[i], at+"/"+strconv.Itoa(i))
		}
		return
	}
	d.leaf(a, b, at)
}

func (d *differ) leaf(a, b any, at string) {
	if x, y, cut := changedLines(a, b); cut {
		d.out = append(d.out, FieldDiff{Pointer: at, Before: plainJSON(hidden(x)), After: plainJSON(hidden(y))})
		return
	}
	if !bytes.Equal(plainJSON(a), plainJSON(b)) {
		d.out = append(d.out, FieldDiff{Pointer: at, Before: plainJSON(hidden(a)), After: plainJSON(hidden(b))})
	}
}

// longText is from how many bytes on a text is not shown whole.
const longText = 4096

// changedLines leaves out the lines that two long texts begin and end with; false when they
// are not both such texts, or the same.
func changedLines(a, b any) (before, after string, cut bool) {
	x, isText := a.(string)
	y, both := b.(string)
	if bothLong := isText && both && min(len(x), len(y)) >= longText; !bothLong || x == y {
		return "", "", false
	}
	before, after = x, y
	head, tail := "", ""
	for line := range strings.Lines(x) {
		if !strings.HasSuffix(line, "\n") || !strings.HasPrefix(after, line) {
			break
		}
		before, after, head = before[len(line):], after[len(line):], "…\n"
	}
	for {
		i := strings.LastIndexByte(strings.TrimSuffix(before, "\n"), '\n') + 1
		last := before[i:]
		if last == "" || !strings.HasSuffix("\n"+after, "\n"+last) {
			break
		}
		before, after, tail = before[:i], strings.TrimSuffix(after, last), "…"
	}
	return head + before + tail, head + after + tail, true
}

// entry returns what an object has under a key; null is not nothing.
func entry(m map[string]any, key string) any {
	v, there := m[key]
	if there && v == nil {
		return json.RawMessage("null")
	}
	return v
}

// isRef reports whether m is a secret's reference object.
func isRef(m map[string]any) bool {
	_, ok := m["ref"].(string)
	return ok && len(m) == 1
}

func plainJSON(v any) json.RawMessage {
	if v == nil {
		return nil
	}
	b, err := marshalPlain(v)
	if err != nil {
		return nil
	}
	return b
}

// hidden returns v with "•••" for every sealed secret in it.
func hidden(v any) any {
	switch v := v.(type) {
	case map[string]any:
		if ref, _ := v["ref"].(string); isRef(v) && strings.HasPrefix(ref, "sealed:") {
			return "•••"
		}
		out := make(map[string]any, len(v))
		for k, x := range v {
			out[k] = hidden(x)
		}
		return out
	case []any:
		out := make([]any, len(v))
		for i, x := range v {
			out[i] = hidden(x)
		}
		return out
	case string:
		if sealedText.MatchString(v) { // of a map that holds credentials
			return "•••"
		}
	}
	return v
}

// sealedText is what a sealed secret looks like among texts.
var sealedText = regexp.MustCompile(`^sealed:o[0-9]+\.[^.]+\.[A-Za-z0-9_-]+$`)
