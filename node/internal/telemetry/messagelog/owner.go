package messagelog

import (
	"context"
	"fmt"

	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/odb"
)

// Owner returns the node whose log has the message with an ID, or nil if that is this node.
func (l *Log) Owner(ctx context.Context, id string) (*member.View, error) {
	_, tag, err := parseID(id)
	if err != nil {
		return nil, odb.Errorf(odb.NotFound, "find message", id, "not a message id or the correlation id of a failed message")
	}
	if tag == l.tag {
		return nil, nil
	}
	for _, v := range l.cfg.Nodes.Views() {
		if nodeTag(v.ID) == tag {
			return &v, nil
		}
	}
	return nil, l.notFound(ctx, id, nil)
}

// AskOwner sends a peer request about a message to the node that [Log.Owner] has returned.
func (l *Log) AskOwner(ctx context.Context, owner member.View, path string, in, out any) error {
	if err := l.cfg.Nodes.Ask(ctx, owner, path, in, out); err != nil {
		return fmt.Errorf("%s, which has the message, did not respond; the outcome is unknown: %w", owner.Name, err)
	}
	return nil
}

// runOnOwner sends a request to the route path of the node that stores its message. If that is this node, it
// calls local instead.
func runOnOwner[In interface{ messageID() string }, Out any](ctx context.Context, l *Log, path string, in In, local func(context.Context, In) (Out, error)) (out Out, err error) {
	owner, err := l.Owner(ctx, in.messageID())
	if err != nil {
		return out, err
	}
	if owner == nil {
		return local(ctx, in)
	}
	err = l.AskOwner(ctx, *owner, path, in, &out)
	return out, err
}
