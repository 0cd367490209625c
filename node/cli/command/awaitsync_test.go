package command

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/node/admin/client"
)

// The configuration changes before every poll, and one node is always two revisions behind.
func TestAwaitSyncIgnoresLaterChanges(t *testing.T) {
	t.Parallel()
	var polls atomic.Int64
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		if strings.HasSuffix(r.URL.Path, "/status") {
			fmt.Fprintf(w, `{"revision":%d,"last_change":{"revision":%[1]d},"nodes":{"up":2}}`, 10+polls.Add(1))
			return
		}
		fmt.Fprintf(w, `{"items":[{"revision":%d},{"revision":%d}]}`, 10+polls.Load(), 8+polls.Load())
	}))
	defer server.Close()
	c, err := client.New(client.Config{URLs: []string{server.URL}, HTTP: server.Client()})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	synced, err := AwaitSync(ctx, func(f func(*client.Client) error) error { return f(c) })
	if !synced || polls.Load() != 3 {
		t.Errorf("got %t, %v after %d polls; want success after 3", synced, err, polls.Load())
	}
}
