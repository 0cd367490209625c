package protocols_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/serviceapi"
)

// Each node delivers its own backlog, so readings would be reordered if another node took over.
func TestEditsDoNotMovePolling(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	s := newBufferedSite(t, replicatedFleet(t, nodetest.FleetConfig{})[0].API)
	s.disableBreaker()
	const edits = 4
	for i := range edits + 1 {
		s.poll(fmt.Sprint(50+i, "ms"), "service: site.send")
		s.awaitPolls(20)
	}
	s.uplink.Start()
	s.awaitAll(edits)
}

// forwarder is a site with the generated service, whose receiver fails every post.
type forwarder struct {
	*bufferedSite
	node  *nodetest.Node
	posts testkit.Buffer // the idempotency key and body of each, on one line
}

func newForwarder(t *testing.T, attempts int) *forwarder {
	t.Helper()
	f := &forwarder{}
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, err := io.ReadAll(r.Body); err == nil && r.Method == http.MethodPost {
			fmt.Fprintln(&f.posts, r.Header.Get("Idempotency-Key"), string(body))
			w.WriteHeader(http.StatusInternalServerError)
		}
	}))
	t.Cleanup(receiver.Close)
	n, _ := startNodeIn(t, testkit.DataDir(t))
	f.node, f.bufferedSite = n, newBufferedSite(t, n.API)
	n.Apply(fmt.Sprintf(`{kind: outgoing, name: api, spec: {url: %q, allow: [127.0.0.1], breaker: {failures: 0}}}`, receiver.URL))
	code := kittest.Must(n.API.Call(t.Context(), integrationapi.StarterCode, wire.WithBody(integrationapi.CodeRequest{Name: "readings", Language: "typescript", Target: "http", Connection: "api", WithChannel: true})))(t)
	f.must(n.API.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{{Name: "readings", Files: code.Files}}})))
	f.poll("1s", fmt.Sprintf("service: readings.forward, attempts: %d", attempts))
	testkit.Eventually(t, "the first reading is posted", func() bool { return len(f.received()) > 0 })
	return f
}

func (f *forwarder) received() []string { return slices.Collect(strings.Lines(f.posts.String())) }

func (f *forwarder) rename(t *testing.T, from, to string) {
	t.Helper()
	d, err := f.node.API.Call(t.Context(), definitionapi.ShowDefinition, definitionapi.Key{Kind: "channel", Name: from})
	f.must(nil, err)
	f.must(f.node.API.RenameDefinition(t.Context(), d, definitionapi.RenameDefinition{Name: to}))
}

func TestForwarderRetainsItsKeyAfterARename(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	f := newForwarder(t, 20)
	f.rename(t, "poll", "renamed")
	before := len(f.received())
	testkit.Eventually(t, "the renamed channel repeats it", func() bool { return len(f.received()) > before+1 })
	if all := f.received(); all[len(all)-1] != all[0] {
		t.Errorf("the repeats differ: %q", all)
	}
	out, err := f.node.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{Query: &messageapi.MessageQuery{Service: "readings.forward"}}))
	if err != nil || len(out.Items) > 0 {
		t.Errorf("a bulk resend selects attempts of a buffered reading: %+v, %v", out.Items, err)
	}
}

// The current name may have belonged to another device when the reading was taken.
func TestResentReadingRetainsTheFormerName(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	f := newForwarder(t, 1)
	letters := unresolved(t, f.node, 1)
	name, first := "poll", f.received()[0]
	for i, next := range []string{"second", "third"} { // the failed resend stores the dead letter again
		f.rename(t, name, next)
		name = next
		testkit.Eventually(t, "the renamed channel delivers", func() bool { return strings.Contains(f.posts.String(), next) })
		f.must(f.node.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{letters[len(letters)-1].ID}, Key: next})))
		if got := strings.Count(f.posts.String(), first); got != i+2 {
			t.Fatalf("the first post occurs %d times, want %d:\n%s", got, i+2, f.posts.String())
		}
	}
}
