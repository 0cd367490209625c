package devices_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/internal/ops/integration/wire"
	"signalbox.internal/node/nodetest"
)

// Each node delivers its own backlog, so readings would be reordered if another node took over.
func TestEditsDoNotMovePolling(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	s := newBufferedSite(t, replicatedFleet(t, nodetest.FleetConfig{})[0].API)
	s.disableBreaker()
	const edits = 4
	for i := range edits + 1 {
		s.poll(fmt.Sprint(50+i, "ms"), "service: site.send, readings: {buffer: disk}")
		s.awaitPolls(20)
	}
	s.uplink.Start()
	s.awaitAll(edits)
}

func TestForwarderRetainsItsKeyAfterARename(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	var mu sync.Mutex
	var posts []string
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, err := io.ReadAll(r.Body); err == nil && r.Method == http.MethodPost {
			mu.Lock()
			defer mu.Unlock()
			posts = append(posts, r.Header.Get("Idempotency-Key")+" "+string(body))
			w.WriteHeader(http.StatusInternalServerError)
		}
	}))
	t.Cleanup(receiver.Close)
	received := func() []string {
		mu.Lock()
		defer mu.Unlock()
		return posts
	}
	n, _ := startNodeIn(t, testkit.DataDir(t))
	s := newBufferedSite(t, n.API)
	n.Apply(fmt.Sprintf(`{kind: outgoing, name: api, spec: {url: %q, allow: [127.0.0.1], breaker: {failures: 0}}}`, receiver.URL))
	var code wire.Code
	s.must(nil, n.API.StarterCode(t.Context(), wire.CodeRequest{Name: "readings", Language: "typescript", Target: "http", Connection: "api", WithChannel: true}, &code))
	s.must(n.API.Deploy(t.Context(), client.DeployRequest{Packages: []client.Package{{Name: "readings", Files: code.Files}}}))
	s.poll("1s", "service: readings.forward, attempts: 20, readings: {buffer: disk}")
	testkit.Eventually(t, "the first reading is posted", func() bool { return len(received()) > 0 })

	d, err := n.API.Definition(t.Context(), "channel", "poll")
	s.must(nil, err)
	s.must(n.API.RenameDefinition(t.Context(), d, client.RenameDefinition{Name: "renamed"}))
	before := len(received())
	testkit.Eventually(t, "the renamed channel repeats it", func() bool { return len(received()) > before+1 })
	if all := received(); all[len(all)-1] != all[0] {
		t.Errorf("the repeats differ: %q", all)
	}
}
