package rehearse

import (
	"context"
	"encoding/json"
	"testing"

	"signalbox.internal/node/service"
)

func TestPreviewPermitsOnlyReading(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ operation, args, want string }{
		{"http.request", `{"json":1}`, `{"json":1,"method":"GET"}`},
		{"http.request", `{"method":"POST"}`, ""},
		{"http.request", `{"headers":{"X-HTTP-Method":"DELETE"}}`, ""},
		{"http.request", `null`, ""},
		{"sql.query", `{"sql":"-- select\nDROP TABLE t"}`, ""},
		{"sql.exec", `{"sql":"SELECT 1"}`, ""},
		{"sql.commit", `{}`, ""},
		{"file.write", `{}`, ""},
	} {
		got := ""
		record := func(_ context.Context, _ *service.Call, args json.RawMessage) (any, error) {
			got = string(args)
			return true, nil
		}
		r := Runner{Config{External: []map[string]service.Operation{{c.operation: record}}}}
		_, err := r.readingOperations(func(string) {}, false)[c.operation](t.Context(), &service.Call{}, []byte(c.args))
		if got != c.want || (err == nil) != (c.want != "") {
			t.Errorf("%s %s: the connection got %q, and the caller %v; want %q", c.operation, c.args, got, err, c.want)
		}
	}
}
