package clusterview

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/odb"
)

// ownerTimeout exceeds the longest ping.
const ownerTimeout = 15 * time.Second

// Ping checks a connection now, from the node to which it belongs or else from this one. An error
// means that there is no such connection; a remote system that does not respond is a result.
func (c *Cluster) Ping(ctx context.Context, name string) (connectionapi.Ping, error) {
	for _, h := range c.cfg.Outgoings.Health() {
		if h.Name != name || h.OtherNode == "" {
			continue
		}
		p := connectionapi.Ping{Name: name, State: string(outgoing.Unknown)}
		if err := c.askOwner(ctx, h.OtherNode, "/ping-connection", name, &p); err != nil {
			p.Error = err.Error()
		}
		c.figures.connections.drop()
		return p, nil
	}
	return c.ownPing(ctx, name)
}

// askOwner sends a request to the node to which a connection belongs.
func (c *Cluster) askOwner(ctx context.Context, node, path string, in, out any) error {
	v, ok := c.cfg.Nodes.View(node)
	if !ok {
		return fmt.Errorf("the connection belongs to node %q, which is not in the cluster", node)
	}
	ctx, cancel := context.WithTimeout(ctx, ownerTimeout)
	defer cancel()
	if err := c.cfg.Nodes.Ask(ctx, v, path, in, out); err != nil {
		return fmt.Errorf("the connection belongs to node %s, which cannot check it: %w", node, err)
	}
	return nil
}

// Tester tests unsaved connections, each from the node to which it belongs or else from this one.
type Tester struct {
	*outgoing.Manager
	cluster *Cluster
}

// Tester returns a tester that uses local on this node.
func (c *Cluster) Tester(local *outgoing.Manager) Tester { return Tester{local, c} }

type testRequest struct {
	Name string          `json:"name"`
	Spec json.RawMessage `json:"spec"`
}

// Test is like [outgoing.Manager.Test].
func (t Tester) Test(ctx context.Context, name string, spec *odb.OutgoingSpec) connectionapi.ConnectionTest {
	out := connectionapi.ConnectionTest{Node: connector.NodeOf(spec)}
	if out.Node == "" || out.Node == t.cluster.cfg.Self.Name {
		return t.Manager.Test(ctx, name, spec)
	}
	encoded, err := odb.Encode(spec)
	if err == nil {
		err = t.cluster.askOwner(ctx, out.Node, "/test-connection", testRequest{name, encoded}, &out)
	}
	if err != nil {
		out.Step, out.Error = string(connector.StepSettings), err.Error()
	}
	return out
}

func (c *Cluster) ownTest(ctx context.Context, in testRequest) (connectionapi.ConnectionTest, error) {
	decoded, err := odb.Decode("outgoing", in.Spec)
	if err != nil {
		return connectionapi.ConnectionTest{}, err
	}
	spec, _ := decoded.(*odb.OutgoingSpec)
	return c.cfg.Outgoings.Test(ctx, in.Name, spec), nil
}
