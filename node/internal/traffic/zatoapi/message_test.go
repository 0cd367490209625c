package zatoapi

import (
	"encoding/json"
	"reflect"
	"testing"

	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/node/service"
)

// Any request body is rejected or yields data that survives serialization.
func FuzzRequest(f *testing.F) {
	for _, seed := range []string{`{"data": {"a\\": ["😀, :\"", 1.5]}, "priority": "NaN"}`, `{"data":" 1 "}`, `[]`, `null`, `""`} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		r := &request{Call: &service.Call{Input: body, HTTP: &service.HTTPInfo{}}}
		var want, got any
		if r.parse() != nil || json.Unmarshal(r.fields["data"], &want) != nil {
			return
		}
		r.number("priority")
		m := topics.Message{Body: r.fields["data"], Properties: topics.Properties{PubTime: r.text("pub_time")}}
		if _, err := json.Marshal(envelope(m, "")); err != nil {
			t.Fatal(err)
		}
		if _, text := want.(string); !text && (json.Unmarshal([]byte(serialized(m)), &got) != nil || !reflect.DeepEqual(got, want)) {
			t.Errorf("%s is serialized as %s", m.Body, serialized(m))
		}
	})
}
