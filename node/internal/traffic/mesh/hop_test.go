package mesh_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/cluster"
	"signalbox.internal/lb"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/internal/traffic/mesh"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb"
)

// testNode is a balancer in a mesh, with its own control port.
type testNode struct {
	*peertest.Node
	balancer *lb.Balancer
	mesh     *mesh.Mesh
	control  string
	trust    cluster.PeerConfig
	heard    tap          // bytes received on the control port
	parent   atomic.Value // the traceparent of the last request that the node processed
	trips    trips

	mu    sync.Mutex
	views []member.View
}

// tap records the bytes that a port receives.
type tap struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (t *tap) has(what string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return strings.Contains(t.text.String(), what)
}

type tapped struct {
	net.Listener
	tap *tap
}

func (l tapped) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	return &tappedConn{c, l.tap}, err
}

type tappedConn struct {
	net.Conn
	tap *tap
}

func (c *tappedConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.tap.mu.Lock()
	defer c.tap.mu.Unlock()
	c.tap.text.Write(p[:n])
	return n, err
}

// open starts a testNode whose channels respond with its name and the client's address.
func open(t *testing.T, n *peertest.Node) *testNode {
	t.Helper()
	b := &testNode{Node: n, trust: n.Trust}
	b.trust.Member = func(id string) bool {
		return slices.ContainsFunc(b.sees(), func(v member.View) bool { return v.ID == id })
	}
	var err error
	b.balancer, err = lb.New(lb.Config{
		ID: n.ID,
		Local: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			b.parent.Store(r.Header.Get("Traceparent"))
			_, _ = io.WriteString(w, n.Name+" for "+r.RemoteAddr)
		}),
		Trip: mesh.TraceHook(trace.New(&b.trips), func(*trace.Exchange, *http.Request) {}),
		Refuse: func(w http.ResponseWriter, _ *http.Request, status int, code, _ string, _ time.Duration) {
			http.Error(w, code, status)
		},
		Limits: func() *lb.Limits { return &lb.Limits{CheckTimeout: testkit.Patience} },
	})
	if err != nil {
		t.Fatal(err)
	}
	b.balancer.Listen(func(*lb.Record) {})
	b.mesh = mesh.New(mesh.Config{
		ID: n.ID, Trust: b.trust, Nodes: peer.NewNodes(peer.NewClient(b.trust), b.sees), Balancer: b.balancer, MaxHeader: 8 << 10,
		Revision: func() (int64, bool) { return 7, true }, Log: slog.New(slog.DiscardHandler),
	})
	control := &http.Server{Handler: http.NotFoundHandler(), TLSConfig: &tls.Config{MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{*n.Trust.Certificate()}}}
	mux := http.NewServeMux()
	b.mesh.Handle(mux)
	peers := peer.NewServer(b.trust, mux, slog.New(slog.DiscardHandler))
	peers.Attach(control, b.mesh.Service())
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	b.control = ln.Addr().String()
	ended := make(chan error, 2)
	go func() { ended <- control.Serve(tls.NewListener(tapped{ln, &b.heard}, control.TLSConfig)) }()
	go func() { ended <- b.mesh.Run(t.Context()) }()
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), testkit.Patience)
		defer cancel()
		if err := errors.Join(b.mesh.Shutdown(ctx), peers.Shutdown(ctx), control.Close()); err != nil {
			t.Errorf("%s ends: %v", n.Name, err)
		}
		<-ended
		<-ended
	})
	return b
}

func (b *testNode) sees() []member.View {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.views) // tests change them while the mesh reads them
}

// see sets the members that a node sees, all of them up.
func (b *testNode) see(all ...*testNode) {
	var views []member.View
	for _, o := range all {
		views = append(views, member.View{
			Member: odb.Member{ID: o.ID, Name: o.Name, Rotation: odb.Online, Weight: odb.UsualWeight, MemberReport: odb.MemberReport{Control: o.control}},
			State:  cluster.Up, Gossips: true, Local: o == b,
		})
	}
	b.mu.Lock()
	b.views = views
	b.mu.Unlock()
	b.mesh.UpdateBackends()
}

// connect puts two into rotation and then makes it known to one. In the other order, the first
// health check can find two out of rotation.
func connect(t *testing.T, one, two *testNode) {
	t.Helper()
	two.see(one, two)
	two.mesh.EnterRotation(t.Context())
	one.see(one, two)
}

// ask sends a request that contains a secret to a node's traffic port.
func (b *testNode) ask(t *testing.T) (int, string) {
	t.Helper()
	r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/a?secret=geheim", nil)
	r.RemoteAddr = "192.0.2.7:999"
	w := httptest.NewRecorder()
	b.balancer.ServeHTTP(w, r)
	return w.Code, strings.TrimSpace(w.Body.String())
}

// A node that is out of rotation forwards requests with the client's address, and encrypts them.
func TestHop(t *testing.T) {
	t.Parallel()
	nodes := peertest.New(t, "one", "two")
	one, two := open(t, nodes[0]), open(t, nodes[1])
	connect(t, one, two)
	if code, text := one.ask(t); code != http.StatusOK || text != "two for 192.0.2.7:999" {
		t.Errorf("answered %d %s", code, text)
	}
	if !two.heard.has(cluster.TrunkProtocol) || two.heard.has("geheim") {
		t.Error("the control port must receive a readable handshake, and no readable request")
	}
	one.mesh.EnterRotation(t.Context())
	if code, text := one.ask(t); code != http.StatusOK || text != "one for 192.0.2.7:999" {
		t.Errorf("in rotation it answered %d %s", code, text)
	}
}

// The previous release prefers unencrypted protocols if it has encrypt_requests = false.
func TestHopDeclinesUnencryptedProtocols(t *testing.T) {
	t.Parallel()
	nodes := peertest.New(t, "one", "two")
	one, two := open(t, nodes[0]), open(t, nodes[1])
	connect(t, one, two)
	offer := one.trust.ClientTLS(two.ID, "signalbox-plain-trunk/1", "signalbox-plain-hop/1", "signalbox-trunk/1", "signalbox-hop/1")
	conn, err := (&tls.Dialer{Config: offer}).DialContext(t.Context(), "tcp", two.control)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if got := conn.(*tls.Conn).ConnectionState().NegotiatedProtocol; got != "signalbox-trunk/1" {
		t.Errorf("the nodes agreed on %q, want signalbox-trunk/1", got)
	}
}

// Non-members are rejected, and removed members are disconnected.
func TestHopIsForMembers(t *testing.T) {
	t.Parallel()
	nodes, strangers := peertest.New(t, "one", "two"), peertest.New(t, "stranger")
	one, two, stranger := open(t, nodes[0]), open(t, nodes[1]), open(t, strangers[0])
	connect(t, one, two)
	stranger.see(stranger, two)
	if code, text := stranger.ask(t); code != http.StatusServiceUnavailable {
		t.Errorf("a stranger got %d %s", code, text)
	}
	if code, text := one.ask(t); code != http.StatusOK {
		t.Errorf("a member got %d %s", code, text)
	}
	two.see(two)
	if code, text := one.ask(t); code == http.StatusOK {
		t.Errorf("after its removal it got %d %s", code, text)
	}
}
