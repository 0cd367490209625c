package http_test

import (
	"net/http"
	"testing"

	"signalbox.internal/node/internal/connector/connectortest"
)

func BenchmarkHTTPRequest(b *testing.B) {
	s := connectortest.Peer(b, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		w.Write([]byte(`{"id":7,"name":"x"}`))
	})
	httpBox(b, s.URL, "").Bench(b, "http.request", `{"connection":"crm","path":"/orders/{id}","params":{"id":7},"json":{"a":1}}`)
}
