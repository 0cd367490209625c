package http

import (
	"encoding/json"
	"reflect"
	"testing"

	"signalbox.internal/node/service"
)

func TestReadQuickEqualsDecoding(t *testing.T) {
	t.Parallel()
	for raw, isQuick := range map[string]bool{
		`{"connection":"api","method":"POST","path":"/a\u00e4","params":{},"query":{"a":[1, 2]},"headers":{"K":"v"},"json": {"a": 6.30} }`: true,
		`{"path":"a","path":"b","headers":{"a":1},"headers":{"b":2},"json":null}`:                                                          true,
		`{"path":"\ud83d","content_type":"a/b"}`: true,

		`{"Method":"POST"}`: false, `{"method":1}`: false, `{"headers":null}`: false, `{"text":"a"}`: false, `{"json":1} 2`: false, `[]`: false,
	} {
		var got, want arguments
		if ok := got.ReadQuick(json.RawMessage(raw)); ok != isQuick {
			t.Errorf("%s: ReadQuick returned %v", raw, ok)
		}
		if err := service.DecodeArgs("http.request", json.RawMessage(raw), &want); isQuick && (err != nil || !reflect.DeepEqual(got, want)) {
			t.Errorf("%s: got %+v, want %+v, %v", raw, got, want, err)
		}
	}
}
