package admin_test

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/node/admin"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/responseapi"
	"signalbox.internal/odb"
)

var order = wire.Op[wire.Body[echoBody], echoBody]{
	ID: "order", Method: http.MethodPost, Path: "/orders", Role: odb.Operator, Effect: wire.Mutating, Status: http.StatusCreated,
}

// orderRig serves the operation order, whose response has its text and the number of its run. The text
// "wait" blocks until release is closed, "absent" is rejected, and "large" has a response that is not stored.
type orderRig struct {
	*rig
	runs    atomic.Int64
	waiting chan struct{} // gets a value when a run blocks
	release chan struct{}
}

func newOrderRig(t *testing.T) *orderRig {
	t.Helper()
	r := &orderRig{waiting: make(chan struct{}, 1), release: make(chan struct{})}
	route := endpoint.Handle(order, func(c *endpoint.Call, in wire.Body[echoBody]) (echoBody, error) {
		out := echoBody{Text: fmt.Sprint(in.Body.Text, " ", r.runs.Add(1))}
		switch in.Body.Text {
		case "absent":
			return out, endpoint.NotFound("article", "absent")
		case "large":
			out.Text = strings.Repeat("x", 5<<20)
		case "wait":
			r.waiting <- struct{}{}
			<-r.release
		}
		return out, c.Context().Err()
	})
	r.rig = newRigWith(t, func(cfg *parts, _ *box) { cfg.Routes = []endpoint.Route{route} })
	return r
}

func (r *orderRig) post(t *testing.T, key, text string) reply {
	t.Helper()
	return r.call(t, http.MethodPost, "/api/v1/orders", `{"text":"`+text+`"}`, responseapi.KeyHeader, key)
}

// stored asks for the response to the request with the key key-0001.
func (r *orderRig) stored(t *testing.T, header ...string) reply {
	t.Helper()
	return r.call(t, http.MethodGet, "/api/v1/responses/key-0001", "", header...)
}

func isReplayed(got reply) bool { return got.header.Get(responseapi.ReplayedHeader) == "true" }

// droppingProxy returns a client whose writes reach node, but get no response. Its reads go to reader.
func droppingProxy(t *testing.T, node *admin.API, reader http.Handler, token string) *client.Client {
	t.Helper()
	proxy := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			reader.ServeHTTP(w, r)
			return
		}
		node.ServeHTTP(httptest.NewRecorder(), r)
		panic(http.ErrAbortHandler)
	}))
	t.Cleanup(proxy.Close)
	pool := x509.NewCertPool()
	pool.AddCert(proxy.Certificate())
	c, err := client.New(client.Config{URLs: []string{proxy.URL}, Token: token, CAs: pool})
	must(t, err)
	t.Cleanup(c.Close)
	return c
}

func TestClientRecoversALostResponse(t *testing.T) {
	t.Parallel()
	r := newOrderRig(t)
	c := droppingProxy(t, r.api, r.api, r.tokens[odb.Operator])
	if got, err := c.Call(t.Context(), order, wire.WithBody(echoBody{Text: "a"})); err != nil || got.Text != "a 1" {
		t.Errorf("got %+v, %v; want the response of the first run", got, err)
	}
	problemOf(t, c.Do(t.Context(), order, wire.WithBody(echoBody{Text: "absent"})), http.StatusNotFound)
	if got := r.runs.Load(); got != 2 {
		t.Errorf("two calls ran %d times", got)
	}
}

func TestUnavailableResponseIsAnUnknownOutcome(t *testing.T) {
	t.Parallel()
	r := newOrderRig(t)
	for name, tc := range map[string]struct {
		reader http.Handler
		text   string
	}{
		"a release without the route": {http.NotFoundHandler(), "a"},
		"a response above the limit":  {r.api, "large"},
	} {
		before := r.runs.Load()
		err := droppingProxy(t, r.api, tc.reader, r.tokens[odb.Operator]).Do(t.Context(), order, wire.WithBody(echoBody{Text: tc.text}))
		if lost, ok := errors.AsType[*client.Unreachable](err); !ok || !lost.Sent || r.runs.Load() != before+1 {
			t.Errorf("%s: got %v after %d runs, want an unknown outcome after one", name, err, r.runs.Load()-before)
		}
	}
}

func TestWriteWithAKeyRunsOnce(t *testing.T) {
	t.Parallel()
	r := newOrderRig(t)
	first := r.post(t, "key-0001", "a")
	for name, got := range map[string]reply{"duplicate": r.post(t, "key-0001", "a"), "lookup": r.stored(t)} {
		if got.status != http.StatusCreated || string(got.body) != string(first.body) || !isReplayed(got) {
			t.Errorf("%s: got %d %s, want a replay of %s", name, got.status, got.body, first.body)
		}
	}
	for name, got := range map[string]reply{"another body": r.post(t, "key-0001", "b"), "a short key": r.post(t, "key", "a")} {
		if got.status != http.StatusBadRequest {
			t.Errorf("%s: got %d, want 400", name, got.status)
		}
	}
	if got := r.runs.Load(); got != 1 || isReplayed(first) {
		t.Errorf("got %d runs and the headers %v, want one original", got, first.header)
	}
}

func TestOnlyItsCredentialGetsAResponse(t *testing.T) {
	t.Parallel()
	r := newOrderRig(t)
	r.post(t, "key-0001", "secret")
	for name, token := range map[string]string{"another account": r.tokens[odb.Operator], "another token": r.mint(t, "admin", odb.Admin, time.Time{})} {
		if got := r.stored(t, "Authorization", "Bearer "+token); got.status != http.StatusNotFound || isReplayed(got) {
			t.Errorf("%s: got %d %s, want 404", name, got.status, got.body)
		}
	}
	must(t, r.store.UpdateAccount(t.Context(), odb.Account{Name: "admin", Role: odb.Viewer}))
	if got := r.stored(t); got.status != http.StatusNotFound {
		t.Errorf("after a demotion: got %d %s, want 404", got.status, got.body)
	}
}

func TestWriteOutlivesItsCallerOnlyOnRequest(t *testing.T) {
	t.Parallel()
	for finish, want := range map[string]int{"true": http.StatusCreated, "": http.StatusNotFound} {
		r := newOrderRig(t)
		ctx, disconnect := context.WithCancel(t.Context())
		req := httptest.NewRequestWithContext(ctx, http.MethodPost, "/api/v1/orders", strings.NewReader(`{"text":"wait"}`))
		req.Header.Set("Authorization", "Bearer "+r.tokens[odb.Admin])
		req.Header.Set("Content-Type", "application/json")
		req.Header.Set(responseapi.KeyHeader, "key-0001")
		req.Header.Set(responseapi.FinishHeader, finish)
		go r.api.ServeHTTP(httptest.NewRecorder(), req)
		<-r.waiting
		disconnect()
		close(r.release)
		if got := r.stored(t); got.status != want {
			t.Errorf("%s=%q: got %d %s, want %d", responseapi.FinishHeader, finish, got.status, got.body, want)
		}
	}
}
