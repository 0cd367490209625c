package peer

import (
	"context"
	"errors"
	"net"
	"sync"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/member"
)

// Patience is how long other nodes have to answer what an administrator waits for.
const Patience = 2 * time.Second

// errDown is the answer of a node that said that it stops: it is not asked.
var errDown = errors.New("the node is down")

// Nodes asks the nodes of the cluster. Any number of goroutines may use it.
type Nodes struct {
	*Client
	views func() []member.View
}

// NewNodes returns one that asks by client the nodes that views lists: all of the
// cluster, this one included.
func NewNodes(client *Client, views func() []member.View) *Nodes { return &Nodes{client, views} }

// Views returns every node of the cluster, by name.
func (n *Nodes) Views() []member.View { return n.views() }

// View returns a node by name or id.
func (n *Nodes) View(name string) (member.View, bool) { return member.Find(n.views(), name) }

// Ask asks one other node, as [Client.Call] does. One that is down is not tried.
func (n *Nodes) Ask(ctx context.Context, v member.View, path string, in, out any) error {
	if v.State == cluster.Down {
		return errDown
	}
	return n.Call(ctx, TargetOf(v), path, in, out)
}

// Probe asks a node itself whether it is there, whatever is known of it. [member.ErrRemoved]
// says that it is, and that this node was removed from the cluster.
func (n *Nodes) Probe(ctx context.Context, v member.View) error {
	if v.Control == "" {
		return errors.New("its address is not known")
	}
	err := n.Call(ctx, TargetOf(v), "/hello", nil, nil)
	if dial, ok := errors.AsType[*net.OpError](err); err == nil || ok && dial.Op == "dial" {
		return err
	}
	if n.wasRemoved(ctx, TargetOf(v)) {
		return member.ErrRemoved
	}
	return err
}

// TargetOf tells where a node is.
func TargetOf(v member.View) Target { return Target{ID: v.ID, Control: v.Control} }

// Reply is what became of a question to one node.
type Reply[T any] struct {
	Node   member.View
	Answer T
	Err    error
}

// AskAll puts one question to all nodes at once, a POST of in or, when that is nil, a
// GET. This node answers by own. It returns when all have answered or ctx ends.
func AskAll[T any](ctx context.Context, n *Nodes, path string, in any, own func(context.Context) (T, error)) []Reply[T] {
	return Each(ctx, n, own, func(ctx context.Context, v member.View) (out T, err error) {
		err = n.Ask(ctx, v, path, in, &out)
		return out, err
	})
}

// Each calls own for this node and ask for each other one that is not down, all at
// once, and returns when all calls have.
func Each[T any](ctx context.Context, n *Nodes, own func(context.Context) (T, error), ask func(context.Context, member.View) (T, error)) []Reply[T] {
	views := n.views()
	out := make([]Reply[T], len(views))
	var wg sync.WaitGroup
	for i, v := range views {
		out[i].Node = v
		wg.Go(func() {
			switch {
			case v.Local:
				out[i].Answer, out[i].Err = own(ctx)
			case v.State == cluster.Down:
				out[i].Err = errDown
			default:
				out[i].Answer, out[i].Err = ask(ctx, v)
			}
		})
	}
	wg.Wait()
	return out
}
