package odb

import (
	"encoding/json"
	"reflect"
)

// objectMap fills a map whose values are objects. They can have neither secrets nor references.
func (d *decoder) objectMap(value any, f *Field, to reflect.Value, at string) {
	obj, ok := value.(map[string]any)
	if !ok {
		d.faults.Report(at, notObject.New().Extended(", got %s", jsonType(value)))
		return
	}
	to.Set(reflect.MakeMap(to.Type()))
	for _, key := range sortedKeys(obj) {
		entry := reflect.New(to.Type().Elem()).Elem()
		d.value(obj[key], f.Item, entry, at+"/"+escapePointer(key))
		to.SetMapIndex(reflect.ValueOf(key), entry)
	}
}

// encodeEntries returns the canonical form of each object in a map.
func encodeEntries(v reflect.Value, f *Field) map[string]json.RawMessage {
	entries := map[string]json.RawMessage{}
	for key, entry := range v.Seq2() {
		entries[key.String()], _, _ = encoder(nil).object(entry, f.Item.Fields, "", precedent{}) //nolint:errcheck // only secrets can fail
	}
	return entries
}
