package ordered

import (
	"maps"
	"slices"
)

// Like gives a function that makes objects of the same keys, which must differ, from
// their values. The objects share the keys, so that a row of a table costs its values
// only; one that is changed gets keys of its own.
func Like(keys []string) func(vals []any) *Object {
	var like Object
	for _, key := range keys {
		like.Set(key, nil)
	}
	labels := make([]string, len(like.keys))
	for i, key := range like.keys {
		if labels[i] = string(AppendText(nil, key)) + ":"; i > 0 {
			labels[i] = "," + labels[i]
		}
	}
	return func(vals []any) *Object {
		return &Object{keys: like.keys[:len(vals):len(vals)], vals: vals, index: like.index, labels: &labels}
	}
}

// own gives the object keys that it shares with no other.
func (o *Object) own() {
	if o.labels != nil {
		o.keys, o.index, o.labels = slices.Clone(o.keys), maps.Clone(o.index), nil
	}
}
