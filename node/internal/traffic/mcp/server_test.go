package mcp

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// echo is an [Invoker] that returns each call's input.
type echo struct{}

func (echo) Invoke(_ context.Context, c *service.Call) ([]byte, error) { return c.Input, nil }

// FuzzServe checks that no message causes a panic or invalid JSON, and that the node bypasses the SDK only for
// calls that the SDK accepts.
func FuzzServe(f *testing.F) {
	const (
		call = `{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"echo"`
		meta = `,"_meta":{"io.modelcontextprotocol/protocolVersion":"2026-07-28","io.modelcontextprotocol/clientCapabilities":{}`
	)
	for _, body := range []string{
		call + `}}`, call + `,"arguments":{"a":[1,"\u00e9"]}}}`, call + `,"arguments":null}}`, call + `,"arguments":7}}`,
		call + `,"_meta":{"progressToken":1}}}`, call + meta + `}}}`, call + `,"task":{}}}`, call + `},"id":"a"}`, call + `},"id":null}`,
		`{"jsonrpc":"2.0","id":1,"method":"tools/list"}`, `{"jsonrpc":"2.0","method":"notifications/initialized"}`, `[]`, `{`, ``,
		`[` + call + `}},7,[],{},{"jsonrpc":"2.0","id":"\u0001","method":"\u0001"}]`,
	} {
		f.Add(body, false)
		f.Add(body, true)
	}
	spec := &odb.ChannelSpec{MCP: odb.MCPServer{Tools: []odb.MCPTool{{Service: "echo", ReadOnly: true}}}}
	s := NewServer(&Config{Invoker: echo{}, Services: infos{"echo": {}}}, odb.Named[*odb.ChannelSpec]{S: spec})
	f.Fuzz(func(t *testing.T, body string, latest bool) {
		r := &Request{
			HTTP: httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/mcp", nil),
			Body: []byte(body), Call: &service.Call{Deadline: time.Now().Add(time.Minute)},
		}
		r.HTTP.Header = http.Header{"Content-Type": {jsonType}, "Accept": {"application/json, text/event-stream"}}
		if latest {
			r.HTTP.Header[versionHeader], r.HTTP.Header["Mcp-Method"], r.HTTP.Header["Mcp-Name"] = []string{metaVersion}, []string{methodCall}, []string{"echo"}
		}
		got := s.Serve(t.Context(), r)
		if r.IsBatch() {
			got = s.ServeBatch(r, func(_ int, message []byte) Response {
				return s.Serve(t.Context(), &Request{HTTP: r.HTTP, Body: message, Call: &service.Call{Deadline: r.Call.Deadline}})
			})
		}
		if got.ContentType == jsonType && len(got.Body) > 0 && !json.Valid(got.Body) {
			t.Errorf("the response is not JSON: %s", got.Body)
		}
		if got.Outcome != http.StatusOK {
			return
		}
		if response, accepted := s.current().exchange(t.Context(), r); !accepted {
			t.Errorf("the tool was called, but the SDK responds with %d %s", response.Status, response.Body)
		}
	})
}
