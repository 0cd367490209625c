package lb

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

// member is a node with a balancer, a server for clients and a server for other nodes.
type member struct {
	*Balancer
	name    string
	clients *httptest.Server
	hop     *httptest.Server
}

// proxies are the trusted proxies of the nodes from newCluster.
var proxies = []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")}

// keys returns a function for Config.Keys.
func keys(all ...byte) func() [][32]byte {
	return func() (out [][32]byte) {
		for _, one := range all {
			out = append(out, [32]byte{one})
		}
		return out
	}
}

// newCluster returns nodes that forward to each other over real connections. Each responds with
// its name.
func newCluster(t *testing.T, handler func(name string) http.Handler, names ...string) []*member {
	t.Helper()
	all := make([]*member, 0, len(names))
	for _, name := range names {
		m := &member{name: name}
		b, err := New(Config{Local: handler(name), ID: name, Keys: keys(1), Refuse: refuse, Limits: fixed(Limits{MaxInFlight: 64, QueueFor: time.Second, TrustedProxies: proxies}), Log: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		b.Local().SetState(Up)
		m.Balancer, m.clients, m.hop = b, httptest.NewServer(b), &httptest.Server{
			Listener: reservedListener(t), Config: &http.Server{Handler: b.Member()},
		}
		m.hop.Start()
		t.Cleanup(func() {
			m.clients.Close()
			b.SetRemotes(nil)
		})
		all = append(all, m)
	}
	for _, m := range all {
		t.Cleanup(m.hop.Close) // runs after all nodes have closed their connections to it
	}
	connectAll(all)
	return all
}

// reservedListener listens on a port that no other test can get, even after it is closed.
func reservedListener(t *testing.T) net.Listener {
	t.Helper()
	ln, err := net.Listen("tcp", testkit.Address(t))
	if err != nil {
		t.Fatal(err)
	}
	return ln
}

// connectAll makes the nodes known to each other.
func connectAll(all []*member) {
	for _, m := range all {
		var others []Remote
		for _, o := range all {
			if o != m {
				others = append(others, o.remote())
			}
		}
		m.SetRemotes(others)
	}
}

// remote returns the node as other nodes see it.
func (m *member) remote() Remote {
	address := m.hop.Listener.Addr().String()
	return Remote{ID: m.name, Name: m.name, Weight: 100, State: Up, Dial: func(ctx context.Context) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "tcp", address)
	}}
}

// respondWith returns a handler that responds with name.
func respondWith(name string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		_, _ = io.WriteString(w, name)
	})
}

// get sends a client request to the node.
func (m *member) get(t *testing.T, path string) (int, string) {
	t.Helper()
	return m.send(t, "GET", path, "")
}

func (m *member) send(t *testing.T, method, path, body string) (int, string) {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), method, m.clients.URL+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	resp, err := m.clients.Client().Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return resp.StatusCode, string(text)
}

// A node that is up serves locally. One that is not forwards round robin, while its health path
// returns 503.
func TestDrainedNodeForwards(t *testing.T) {
	t.Parallel()
	c := newCluster(t, respondWith, "a", "b", "c")
	for range 10 {
		if status, text := c[0].get(t, "/"); status != 200 || text != "a" {
			t.Fatalf("got %d %q, want a's own answer", status, text)
		}
	}
	for _, state := range []State{Draining, Maintenance, Down} {
		c[0].Local().SetState(state)
		got := map[string]int{}
		for range 20 {
			status, text := c[0].send(t, "POST", "/", "order")
			if status != 200 {
				t.Fatalf("while %s: %d %s", state, status, text)
			}
			got[text]++
		}
		if got["b"] != 10 || got["c"] != 10 {
			t.Errorf("while %s: answered by %v, want 10 each", state, got)
		}
		if status, _ := c[0].get(t, PingPath); status != 503 {
			t.Errorf("while %s: ping is %d", state, status)
		}
	}
	if err := c[0].Drain(t.Context()); err != nil {
		t.Error(err)
	}
}

func TestYieldedNodeResumes(t *testing.T) {
	t.Parallel()
	c := newCluster(t, respondWith, "a", "b")
	c[0].Local().Yield()
	if status, text := c[0].send(t, "POST", "/", "order"); status != 200 || text != "b" || c[0].Local().State() != Down {
		t.Errorf("with another node: %d %q, and the node is %s", status, text, c[0].Local().State())
	}
	c[1].Local().SetState(Down)
	if status, text := c[0].send(t, "POST", "/", "order"); status != 200 || text != "a" || c[0].Local().State() != Up {
		t.Errorf("without another node: %d %q, and the node is %s", status, text, c[0].Local().State())
	}
	c[0].Local().Yield()
	c[0].Local().SetState(Down)
	if status, _ := c[0].get(t, "/"); status != 503 {
		t.Errorf("a node that was set down responded with %d", status)
	}
}

// Unreachable and rejecting nodes cause no client errors.
func TestImmediateFailover(t *testing.T) {
	t.Parallel()
	c := newCluster(t, respondWith, "a", "b", "c")
	c[0].Local().SetState(Draining)
	c[1].hop.Close()
	for range 5 {
		if status, text := c[0].send(t, "POST", "/", "order"); status != 200 || text != "c" {
			t.Errorf("with b gone: %d %s", status, text)
		}
	}
	c[2].Local().SetState(Draining)
	status, text := c[0].send(t, "POST", "/", "order")
	if status != 503 || !strings.HasPrefix(text, "draining") {
		t.Errorf("with nobody left: %d %s", status, text)
	}
	c[0].Local().SetState(Up)
	if status, text := c[0].get(t, "/"); status != 200 || text != "a" {
		t.Errorf("back in rotation: %d %s", status, text)
	}
}

// The remote node sees the client, not the forwarding node.
func TestHopRestoresTheClient(t *testing.T) {
	t.Parallel()
	c := newCluster(t, func(name string) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			for h := range r.Header {
				if strings.HasPrefix(h, "Signalbox-") {
					t.Errorf("the handler sees %s", h)
				}
			}
			_, _ = fmt.Fprintf(w, "%s %s %s %s", name, r.RemoteAddr, r.Host, r.Header.Get("X-Correlation-ID"))
		})
	}, "a", "b")
	c[0].Local().SetState(Draining)
	conn, err := net.Dial("tcp", c[0].clients.Listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	fmt.Fprintf(conn, "GET / HTTP/1.1\r\nHost: shop.example\r\nX-Correlation-ID: order-4711\r\nSignalbox-Hop-Client: 6.6.6.6:6\r\nSignalbox-Hop-Tls: version=772&cipher=1\r\nConnection: close\r\n\r\n")
	answer, err := io.ReadAll(conn)
	if err != nil {
		t.Fatal(err)
	}
	want := fmt.Sprintf("b %s shop.example order-4711", conn.LocalAddr())
	if text := string(answer); !strings.Contains(text, want) || strings.Count(text, "order-4711") != 2 || strings.Contains(text, "Signalbox-Hop") {
		t.Errorf("the answer is %q, want %q in it and the correlation id once in its header", text, want)
	}
}
