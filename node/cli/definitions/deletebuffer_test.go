package definitions

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/internal/connector/all"
)

func TestDeleteAsksAboutBuffer(t *testing.T) {
	if err := all.Declare(); err != nil {
		t.Fatal(err)
	}
	t.Parallel()
	const (
		buffered = `{"transport":"mqtt"}`
		fifty    = `{"channel":"site","backlog":{"messages":50}}`
	)
	for name, test := range map[string]struct {
		spec, status, warning string
		yes, deleted          bool
	}{
		"waiting":      {spec: buffered, status: fifty, warning: "50 waiting messages"},
		"confirmed":    {spec: buffered, status: fifty, warning: "50 waiting messages", yes: true, deleted: true},
		"not running":  {spec: buffered, warning: "not running"},
		"empty":        {spec: buffered, status: `{"channel":"site","backlog":{"messages":0}}`, deleted: true},
		"no buffer":    {spec: `{"transport":"mqtt","readings":{"buffer":"memory"}}`, deleted: true},
		"older script": {spec: `{"transport":"modbus"}`, status: fifty, warning: "50 waiting messages", deleted: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c, deleted := serveChannel(t, test.spec, test.status)
			var stderr strings.Builder
			a := &app{command.NewApp(command.Env{Stdin: strings.NewReader(""), Stdout: io.Discard, Stderr: &stderr})}
			err := a.delete(t.Context(), c, "channel", "site", deleteFlags{yes: test.yes})
			if deleted.Load() != test.deleted || (err == nil) != test.deleted {
				t.Errorf("got deleted = %t, %v; want %t", deleted.Load(), err, test.deleted)
			}
			if got := stderr.String(); !strings.Contains(got, test.warning) || test.warning == "" && got != "" {
				t.Errorf("got the warning %q, want %q", got, test.warning)
			}
		})
	}
}

// serveChannel serves the channel "site", and records its deletion.
func serveChannel(t *testing.T, spec, status string) (*client.Client, *atomic.Bool) {
	t.Helper()
	deleted := new(atomic.Bool)
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		switch {
		case r.Method == http.MethodDelete:
			deleted.Store(true)
			fmt.Fprint(w, `{"revision":2}`)
		case strings.HasSuffix(r.URL.Path, "/consumers"):
			fmt.Fprintf(w, `{"channels":[%s]}`, status)
		default:
			fmt.Fprintf(w, `{"kind":"channel","name":"site","version":1,"spec":%s}`, spec)
		}
	}))
	t.Cleanup(server.Close)
	c, err := client.New(client.Config{URLs: []string{server.URL}, HTTP: server.Client()})
	if err != nil {
		t.Fatal(err)
	}
	return c, deleted
}
