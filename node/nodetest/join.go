package nodetest

import (
	"maps"
	"net/url"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/ops/joining"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
)

// JoinToken makes a token for boxes that join the node's cluster.
func (n *Node) JoinToken(in joinapi.CreateJoinToken) joinapi.NewJoinToken {
	n.T.Helper()
	p, err := n.API.Call(n.T.Context(), joinapi.CreateJoinTokenOp, wire.WithBody(in))
	if err != nil {
		n.T.Fatalf("make a join token: %v", err)
	}
	return p
}

// ControlAddress is the host:port of the node's control port.
func (n *Node) ControlAddress() string { return strings.TrimPrefix(n.Control, "https://") }

// Fingerprint is the SHA-256 of the authority of the node's cluster.
func (n *Node) Fingerprint() string {
	n.T.Helper()
	link, err := url.Parse(n.Link)
	if err != nil {
		n.T.Fatal(err)
	}
	return strings.TrimPrefix(link.Query().Get("ca"), "sha256:")
}

// Join makes a node of a cluster by a join token and runs it until the test ends.
func Join(t testing.TB, name, token string, more ...map[string]string) *Node {
	t.Helper()
	dir := filepath.Join(testkit.DataDir(t), name)
	values := map[string]string{"name": name, "traffic": "127.0.0.1:0", "control": "127.0.0.1:0", "gossip": "127.0.0.1:0", "announce": "false", "deploy_every": "50ms"}
	for _, m := range more {
		maps.Copy(values, m)
	}
	testkit.Succeeds(t, func() error {
		_, err := joining.Join(t.Context(), joining.Config{Dir: dir, Values: values, Token: token})
		if err != nil && !isODBOutage(err) {
			t.Fatalf("join: %v", err)
		}
		return err
	})
	return Start(t, Options{Dir: dir})
}
