package stateapi

import (
	"encoding/json"
	"time"
)

// KeyValue is an entry of the key/value store.
type KeyValue struct {
	Key     string          `json:"key"`
	Type    string          `json:"type" jsonschema:"value, list or hash"`
	Value   json.RawMessage `json:"value,omitempty" jsonschema:"any JSON; omitted in entry lists"`
	Size    int64           `json:"size" jsonschema:"number of bytes in a value, items in a list or fields in a hash"`
	Partial bool            `json:"partial,omitempty" jsonschema:"value contains only part of the list or hash"`
	Expires time.Time       `json:"expires,omitzero" jsonschema:"absent if it never expires"`
}

// KeyValues are entries by their keys.
type KeyValues struct {
	Items []KeyValue `json:"items"`
	Next  string     `json:"next,omitempty" jsonschema:"value of after for the next page; absent on the last page"`
}

// SetKeyValue stores a value.
type SetKeyValue struct {
	Value   json.RawMessage `json:"value" jsonschema:"any JSON"`
	Expires string          `json:"expires_in,omitempty" jsonschema:"a duration such as 10m; omit for no expiry"`
	Absent  bool            `json:"absent,omitempty" jsonschema:"store only if the key does not exist"`
	Was     json.RawMessage `json:"was,omitempty" jsonschema:"store only if the current value equals this one, as it was read"`
}
