package merge

import (
	"encoding/json"
	"maps"
	"slices"

	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
)

// RuntimeFields maps kinds to the names of their run-time fields, which are never nested.
type RuntimeFields map[string][]string

// NewRuntimeFields finds the run-time fields of all kinds.
func NewRuntimeFields() RuntimeFields {
	all := RuntimeFields{}
	for _, kind := range odb.Kinds() {
		for _, f := range odb.Fields(kind.New()) {
			if f.Class == odb.ClassRuntime {
				all[kind.Name] = append(all[kind.Name], f.Name)
			}
		}
	}
	return all
}

// Retain returns spec with the run-time fields of current, or with none if current is nil. The
// result is not canonical. A malformed spec is returned as it is.
func (r RuntimeFields) Retain(kind string, spec, current json.RawMessage) json.RawMessage {
	return r.combine(kind, spec, current, func(_, own json.RawMessage) json.RawMessage { return own })
}

// Extend is [RuntimeFields.Retain], but adds the entries that spec lists. Run-time fields are lists of texts.
func (r RuntimeFields) Extend(kind string, spec, current json.RawMessage) json.RawMessage {
	return r.combine(kind, spec, current, func(given, own json.RawMessage) json.RawMessage {
		var added, all []string
		if given == nil {
			return own
		}
		if json.Unmarshal(given, &added) != nil || json.Unmarshal(own, &all) != nil {
			return given
		}
		return encode(append(all, slices.DeleteFunc(added, func(entry string) bool { return slices.Contains(all, entry) })...))
	})
}

func (r RuntimeFields) combine(kind string, spec, current json.RawMessage, choose func(given, own json.RawMessage) json.RawMessage) json.RawMessage {
	var given, own map[string]json.RawMessage
	if len(r[kind]) == 0 || json.Unmarshal(spec, &given) != nil {
		return spec
	}
	_ = json.Unmarshal(current, &own) // a new definition has no spec
	out := map[string]json.RawMessage{}
	maps.Copy(out, given)
	for _, name := range r[kind] {
		if out[name] = choose(given[name], own[name]); out[name] == nil {
			delete(out, name)
		}
	}
	return encode(out)
}

// addRuntimeRisks names the run-time values that a project lists in vain. An export has none.
func (m *merger) addRuntimeRisks(p *pair) {
	if m.exact || p.source == nil || p.name == "" || !m.isSelected(p) {
		return
	}
	for pointer, v := range p.source.values {
		if f := p.fields.at(pointer); f != nil && f.Class == odb.ClassRuntime && v != p.values[pointer] {
			m.out.Risks = append(m.out.Risks, promotionapi.MergeNotice{
				Code: "site_retained", Item: p.key(),
				Message: p.key() + ": " + FieldName(pointer) + " " + v.JSON + " is not copied, because the client sets it; list permanent subscriptions in topics",
			})
		}
	}
}

// TopicMatcher reports whether one of a pub/sub client's patterns matches a topic.
type TopicMatcher func(patterns []string, topic string) bool

// endsSubscription reports whether copying a unit removes the pattern that one of a client's own subscriptions needs.
func (f fieldMerge) endsSubscription(u unit) bool {
	if f.p.kind != "pubsub" || u[0] != "/subscribe" {
		return false
	}
	list := func(v odb.Value) (texts []string) {
		_ = json.Unmarshal([]byte(v.JSON), &texts) // a default or a binding matches nothing
		return texts
	}
	before, after := list(f.current[u[0]]), list(f.p.source.values[u[0]])
	return slices.ContainsFunc(list(f.current["/subscribed"]), func(topic string) bool {
		if f.in.Matches == nil {
			return slices.ContainsFunc(before, func(pattern string) bool { return !slices.Contains(after, pattern) })
		}
		return f.in.Matches(before, topic) && !f.in.Matches(after, topic)
	})
}
