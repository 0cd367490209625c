package send

import (
	"reflect"
	"strings"
	"testing"

	"signalbox.internal/node/wire/channelapi"
)

func TestToolResult(t *testing.T) {
	result := func(fields string) string { return `{"jsonrpc":"2.0","id":1,"result":{` + fields + `}}` }
	for name, c := range map[string]struct {
		body string
		want *channelapi.ToolResult
	}{
		"result":       {result(`"content":[{"text":"a"},{"text":"b"}],"structuredContent":{"id":7}`), &channelapi.ToolResult{Text: "a\nb"}},
		"run":          {result(`"structuredContent":{"workflow":"orders.refund","id":"r1"}`), &channelapi.ToolResult{Run: "r1"}},
		"other ID":     {result(`"structuredContent":{"id":"4711"}`), &channelapi.ToolResult{}},
		"tool error":   {result(`"isError":true,"content":[{"text":"no: required"}]`), &channelapi.ToolResult{Failed: true, Text: "no: required"}},
		"unknown tool": {`{"jsonrpc":"2.0","id":1,"error":{"code":-32602,"message":"unknown tool"}}`, &channelapi.ToolResult{Failed: true, Text: "unknown tool"}},
		"problem":      {`{"title":"Unauthorized","status":401}`, nil},
		"truncated":    {`{"jsonrpc":"2.0","result":{"content":[{"te`, nil},
	} {
		if got := toolResult([]byte(c.body), "orders.refund"); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestToolRequest(t *testing.T) {
	for arguments, want := range map[string]string{"": `{}`, ` {"n": 7205759403792793601}`: `{"n":7205759403792793601}`} {
		if got, err := toolRequest("a", []byte(arguments)); err != nil || !strings.Contains(string(got), `"arguments":`+want) {
			t.Errorf("%q: got %s, %v, want the arguments %s", arguments, got, err, want)
		}
	}
	for _, arguments := range []string{"[]", "null", "{", `{},"name":"b"`} {
		if got, err := toolRequest("a", []byte(arguments)); err == nil {
			t.Errorf("%q: got %s, want an error", arguments, got)
		}
	}
}
