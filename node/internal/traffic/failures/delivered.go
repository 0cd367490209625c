package failures

import (
	"context"
	"fmt"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/storage/deadletter"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb/message"
)

var (
	mayBeDelivered = message.Template{
		Code: "resend_maybe_delivered",
		Text: "an identical message may have been delivered, because {details}; check whether the receiver has it",
	}
	alreadyDelivered = message.Template{Code: "resend_delivered", Text: "an identical message has already succeeded at {at}"}
)

// deliveredPath is the peer route that returns a success which the node has not stored yet.
const deliveredPath = "/messages/delivered"

// deliveredPeerTimeout limits the wait for a silent node, which each message of a bulk resend incurs.
const deliveredPeerTimeout = time.Second

type deliveredRequest struct {
	Key string `json:"key"` // of the dead letter
}

type deliveredResponse struct {
	At         time.Time `json:"at,omitzero"`
	LostBefore time.Time `json:"lost_before,omitzero"` // see [deadletter.Store.LostBefore]
}

func (f *Manager) localDelivered(_ context.Context, req deliveredRequest) (deliveredResponse, error) {
	if f.cfg.DeadLetters == nil {
		return deliveredResponse{}, nil
	}
	return deliveredResponse{At: f.cfg.DeadLetters.UnsavedSuccess(req.Key), LostBefore: f.cfg.DeadLetters.LostBefore()}, nil
}

// deliveredAt returns when the channel processed a message that is identical to l, or zero if that is not known.
// In that case, doubt is the reason why a success may be missing, if there is one.
func (f *Manager) deliveredAt(ctx context.Context, l deadletter.Letter) (at time.Time, doubt string, err error) {
	mayHaveSucceeded := l.Repeatable() || l.Record == nil && l.HasOpenResend()
	if !mayHaveSucceeded || !l.Delivered.IsZero() {
		return l.Delivered, "", nil
	}
	peerCtx, cancel := context.WithTimeout(ctx, deliveredPeerTimeout)
	defer cancel()
	req := deliveredRequest{Key: l.Key}
	own := func(ctx context.Context) (deliveredResponse, error) { return f.localDelivered(ctx, req) }
	for _, reply := range peer.AskAll(peerCtx, f.cfg.Nodes, deliveredPath, req, own) {
		if reply.Err == nil && !reply.Answer.At.IsZero() {
			return reply.Answer.At, "", nil
		}
		if doubt == "" && f.cfg.DeadLetters.IsHL7(l) {
			doubt = doubtOf(reply, l.At)
		}
	}
	at, err = f.cfg.DeadLetters.SavedSuccess(ctx, l.Key)
	return at, doubt, err
}

// doubtOf returns why a node cannot rule out the success of a message that failed at the given time, or "" if it can.
func doubtOf(reply peer.Reply[deliveredResponse], failed time.Time) string {
	node, lost := reply.Node, reply.Answer.LostBefore
	cutoff := failed.Add(-deadletter.RepeatWindow)
	switch {
	case node.Joining, node.State == cluster.Down && !node.Since.IsZero() && node.Since.Before(cutoff):
		return ""
	case reply.Err != nil:
		return "node " + node.Name + " does not respond"
	case lost.After(cutoff):
		return "node " + node.Name + " has no complete record of deliveries before its start at " + lost.UTC().Format(time.RFC3339)
	}
	return ""
}

// checkDelivered returns a warning if a resend of l would or might deliver its message a second time, and marks out
// accordingly. Both are errors if a query has selected l, and a certain repeat also if the request skips resolved messages.
func (f *Manager) checkDelivered(ctx context.Context, l deadletter.Letter, req actionRequest, out *messageapi.Resent) (message.List, error) {
	at, doubt, err := f.deliveredAt(ctx, l)
	if err != nil {
		return nil, fmt.Errorf("cannot check whether it has already succeeded; try again when the ODB is available: %w", err)
	}
	if at.IsZero() && doubt == "" {
		return nil, nil
	}
	out.MayRepeat = true
	if at.IsZero() {
		n := mayBeDelivered.New("details", doubt)
		if req.Bulk {
			return nil, n.Extended(", then discard this one, or resend it by its message ID")
		}
		return message.List{*n}, nil
	}
	out.Delivered = at.UTC()
	n := alreadyDelivered.New("at", out.Delivered.Format(time.RFC3339))
	if req.Bulk || req.SkipResolved {
		return nil, n.Extended("; discard this one, or resend it by its message ID to deliver it a second time")
	}
	return message.List{*n.Extended("; a resend delivers it a second time")}, nil
}
