package integration_test

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/node/wire/rehearsalapi"
	"signalbox.internal/odb"
)

// rehearsalPartner counts the requests that it receives, by method and path.
type rehearsalPartner struct {
	mu       sync.Mutex
	received map[string]int
	held     chan struct{} // if set, requests wait until it is closed
}

func (p *rehearsalPartner) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	p.received[r.Method+" "+r.URL.Path]++
	held := p.held
	p.mu.Unlock()
	if held != nil {
		select {
		case <-held:
		case <-r.Context().Done():
		}
	}
	w.Header().Set("Content-Type", "application/json")
	fmt.Fprint(w, `{"name": "Ala"}`)
}

// take returns the requests since the previous call.
func (p *rehearsalPartner) take() map[string]int {
	p.mu.Lock()
	defer p.mu.Unlock()
	received := maps.Clone(p.received)
	clear(p.received)
	return received
}

// hold delays all responses until release is called.
func (p *rehearsalPartner) hold() (release func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	held := make(chan struct{})
	p.held = held
	return sync.OnceFunc(func() { close(held) })
}

// connectPartner defines the connection "api".
func (s *site) connectPartner() *rehearsalPartner {
	p := &rehearsalPartner{received: map[string]int{}}
	s.connect("api", "url: %q, retries: 0, ping_every: 0s, timeout: 5m", kittest.Serve(s.t, p))
	return p
}

func packageChange(name, code string) rehearsalapi.Request {
	return rehearsalapi.Request{Packages: []api.Package{api.NewPackage(name, map[string][]byte{"index.ts": []byte(code)})}}
}

// definitionChange returns a promotion that replaces definitions.
func definitionChange(yaml string) rehearsalapi.Request {
	documents := []projectapi.Document{{Name: "change.yaml", Text: yaml}}
	return rehearsalapi.Request{Merge: &promotionapi.MergeRequest{Source: projectapi.ProjectSource{ID: "git"}, Documents: documents, Local: []string{"change.yaml"}}}
}

// startRehearsal starts a rehearsal with reads.
func startRehearsal(t *testing.T, c *client.Client, in rehearsalapi.Request) (rehearsalapi.Rehearsal, error) {
	in.WithoutReads = new(false)
	return c.Call(t.Context(), rehearsalapi.StartRehearsal, wire.WithBody(in))
}

func showRehearsal(t *testing.T, c *client.Client, id string) rehearsalapi.Rehearsal {
	t.Helper()
	return kittest.Must(c.Call(t.Context(), rehearsalapi.ShowRehearsal, rehearsalapi.IDInput{ID: id}))(t)
}

func cancelRehearsal(t *testing.T, c *client.Client, id string) error {
	_, err := c.Call(t.Context(), rehearsalapi.CancelRehearsal, rehearsalapi.IDInput{ID: id})
	return err
}

// awaitRehearsal waits until a rehearsal has ended, and checks that its counts add up.
func awaitRehearsal(t *testing.T, c *client.Client, id string) (r rehearsalapi.Rehearsal) {
	t.Helper()
	testkit.Eventually(t, "the rehearsal has ended", func() bool {
		r = showRehearsal(t, c, id)
		return r.State != rehearsalapi.Running
	})
	if r.Equal+r.Different+r.Rejected+r.NotRehearsed != r.Total {
		t.Errorf("the counts do not add up: %+v", r.Summary)
	}
	return r
}

func (s *site) rehearse(in rehearsalapi.Request) rehearsalapi.Rehearsal {
	s.t.Helper()
	return awaitRehearsal(s.t, s.API, kittest.Must(startRehearsal(s.t, s.API, in))(s.t).ID)
}

// awaitSamples rehearses until a source has a number of samples, because a node retains one after it has responded.
func (s *site) awaitSamples(in rehearsalapi.Request, source string, count int) (r rehearsalapi.Rehearsal) {
	s.t.Helper()
	testkit.Succeeds(s.t, func() error {
		r = s.rehearse(in)
		for _, got := range r.Sources {
			if got.Name == source && got.Equal+got.Different+got.Rejected+got.NotRehearsed == count {
				return nil
			}
		}
		return fmt.Errorf("got %s; want %d samples of %s", kittest.JSON(s.t, r), count, source)
	})
	return r
}

// wantRehearsal checks the verdict, the counts and the reasons of the omissions.
func (s *site) wantRehearsal(r rehearsalapi.Rehearsal, verdict string, counts rehearsalapi.Counts, reasons ...string) {
	s.t.Helper()
	var got []string
	for _, o := range r.Omissions {
		got = append(got, o.Reason)
	}
	got = slices.Compact(slices.Sorted(slices.Values(got)))
	if r.Verdict != verdict || r.Counts != counts || !slices.Equal(got, reasons) {
		s.t.Errorf("got %s; want %s with %+v and the reasons %v", kittest.JSON(s.t, r), verdict, counts, reasons)
	}
}

// clientAs creates an account, and returns a client for it.
func (s *site) clientAs(account string, role odb.Role) *client.Client {
	s.t.Helper()
	kittest.Must(s.API.Call(s.t.Context(), accessapi.CreateAccountOp, wire.WithBody(accessapi.CreateAccount{Name: account, Role: role})))(s.t)
	token := kittest.Must(s.API.Call(s.t.Context(), accessapi.CreateTokenOp, wire.WithBody(accessapi.CreateToken{Account: account, NoExpiry: true})))(s.t)
	return nodetest.NewClient(s.t, s.Control, s.CA, token.Secret)
}

// sendTo posts JSON until a node accepts it, which it does once it has the channel.
func (s *site) sendTo(n *nodetest.Node, path, body string) {
	s.t.Helper()
	testkit.Succeeds(s.t, func() error {
		if got := n.Do(http.MethodPost, path, body, "Content-Type", "application/json"); got.Status >= http.StatusMultipleChoices {
			return fmt.Errorf("%s responds to %s with %d %s", n.Name, path, got.Status, strings.TrimSpace(got.Body))
		}
		return nil
	})
}
