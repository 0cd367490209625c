package merge

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"

	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

// The form of fingerprints, which are stored; see DESIGN.md.
const (
	siteMark       = "site:"
	idMark         = "#"
	maxFingerprint = 256 // bytes
)

const (
	masked   = `"•••"`
	maxShown = 16 << 10 // bytes of a value in an item
)

// fingerprints returns what a merge compares: the values without run-time fields and secrets.
// With exact, site fields and encrypted secrets are compared like all others.
func (l layout) fingerprints(values odb.Values, exact bool) map[string]string {
	out := make(map[string]string, len(values))
	for pointer, v := range values {
		switch class := l.at(pointer).Class; {
		case class == odb.ClassRuntime:
		case exact:
			out[pointer] = v.JSON
		case isHidden(v):
			out[pointer] = siteMark + "secret"
		case !v.Secret.IsZero(), class != odb.ClassPortable && !isBinding(v.JSON):
			out[pointer] = siteMark + hashOf(v.JSON)
		default:
			out[pointer] = abbreviate(v.JSON, maxFingerprint)
		}
	}
	return out
}

func isHidden(v odb.Value) bool { return !v.Secret.IsZero() && !v.Secret.IsOutside() }

// isBinding reports whether a value is a binding or a list of nothing but bindings.
func isBinding(text string) bool {
	var list []map[string]string
	return strings.HasPrefix(text, `{"var":`) || strings.HasPrefix(text, `[{"var":`) && json.Unmarshal([]byte(text), &list) == nil
}

func hashOf(text string) string {
	sum := sha256.Sum256([]byte(text))
	return fmt.Sprintf("%x", sum[:16])
}

// abbreviate replaces JSON of more than limit bytes with a string of its start and its hash.
func abbreviate(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	return string(encode(textlimit.Prefix(strings.TrimPrefix(text, `"`), 40) + "… " + hashOf(text)))
}

func encode(v any) json.RawMessage {
	out, _ := json.Marshal(v) //nolint:errcheck // strings and valid JSON always encode
	return out
}

// mapRefs replaces the names in the value of a field that refers to definitions. Services cannot
// be renamed, so their names remain.
func mapRefs(f *leaf, text string, to func(kind, name string) string) string {
	if f.Ref == "" || f.Ref == kindService {
		return text
	}
	var name string
	if json.Unmarshal([]byte(text), &name) == nil && name != "" {
		return string(encode(to(f.Ref, name)))
	}
	var names []string
	if json.Unmarshal([]byte(text), &names) != nil {
		return text
	}
	for i := range names {
		names[i] = to(f.Ref, names[i])
	}
	return string(encode(names))
}

// link replaces the names in references with IDs, in place, so that a rename changes no referrer.
func (l layout) link(values odb.Values, to func(kind, name string) string) {
	for pointer, v := range values {
		if f := l.at(pointer); f.Ref != "" {
			values[pointer] = odb.Value{JSON: mapRefs(f, v.JSON, to)}
		}
	}
}

// nameTable maps the IDs of definitions to their names.
type nameTable map[string]string

// resolve is the inverse of the function that [layout.link] was given.
func (t nameTable) resolve(_, ref string) string {
	if id, ok := strings.CutPrefix(ref, idMark); ok && t[id] != "" {
		return t[id]
	}
	return ref
}

// show returns the value of a unit for display. With several fields, it is an object.
func (l layout) show(u unit, values odb.Values, names nameTable) json.RawMessage {
	shown := map[string]json.RawMessage{}
	for _, pointer := range u {
		if v, ok := values[pointer]; isHidden(v) {
			shown[path.Base(pointer)] = json.RawMessage(masked)
		} else if ok {
			shown[path.Base(pointer)] = json.RawMessage(abbreviate(mapRefs(l.at(pointer), v.JSON, names.resolve), maxShown))
		}
	}
	if len(u) == 1 || len(shown) == 0 {
		return shown[path.Base(u[0])]
	}
	return encode(shown)
}

// spec assembles values into a spec as users write it.
func (l layout) spec(names nameTable, sets ...odb.Values) json.RawMessage {
	root := map[string]any{}
	for _, values := range sets {
		for pointer, v := range values {
			object, keys := root, strings.Split(pointer[1:], "/")
			for _, key := range keys[:len(keys)-1] {
				inner, ok := object[key].(map[string]any)
				if !ok {
					inner = map[string]any{}
					object[key] = inner
				}
				object = inner
			}
			object[unescape(keys[len(keys)-1])] = json.RawMessage(mapRefs(l.at(pointer), v.JSON, names.resolve))
		}
	}
	return encode(root)
}

// hasPlaintext reports whether a unit has a secret that only the cluster can compare with its own.
func (u unit) hasPlaintext(values odb.Values) bool {
	return slices.ContainsFunc(u, func(pointer string) bool { return values[pointer].Secret.Clear() != "" })
}
