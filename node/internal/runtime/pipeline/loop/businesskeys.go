package loop

import (
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/field"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// keyReader reads the business keys of items.
type keyReader struct {
	run    *pipeline.Run
	keys   []pipeline.Key
	metaOf func(*pipeline.Item) *pipeline.Meta
}

// add appends the values of an item's record, or of a group's members.
func (r *keyReader) add(to *store.Keys, item *pipeline.Item) error {
	if len(r.keys) == 0 {
		return nil
	}
	if *to == nil {
		*to = store.Keys{}
	}
	records := item.Members
	if records == nil {
		records = []any{item.Record}
	}
	for _, key := range r.keys {
		values := (*to)[key.Name]
		for _, record := range records {
			found, err := key.Read(r.run, record, r.metaOf(item))
			if err == nil {
				values, err = appendKey(values, found)
			}
			if err != nil && !reject.Is(err) { // an invalid record may lack its key
				return err
			}
		}
		(*to)[key.Name] = values
	}
	return nil
}

func appendKey(values []string, found any) (_ []string, err error) {
	if list, ok := found.([]any); ok {
		for _, one := range list {
			if values, err = appendKey(values, one); err != nil {
				break
			}
		}
		return values, err
	}
	single, err := field.Text(found)
	if text := value.AsString(single); text != "" && (len(values) == 0 || text != values[len(values)-1]) {
		values = append(values, text)
	}
	return values, err
}
