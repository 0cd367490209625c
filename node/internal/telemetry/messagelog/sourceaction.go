package messagelog

import (
	"context"
	"errors"
	"fmt"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/service"
)

// A channel with a single consumer has its source open on one node, which need not be the node
// that recorded a failure. The recording node then forwards these actions to the consuming node.
const (
	actionCheck   = "check"
	actionDiscard = "discard"
	actionResend  = "resend"

	sourcePath = "/messages/source"

	// consumerNodeTimeout limits a request to the node that consumes a channel. It exceeds the time for which
	// that node waits for its source to open.
	consumerNodeTimeout = 15 * time.Second
)

// sourceRequest asks the node that consumes a channel to check, discard or resend a failed message
// that the channel's source retains.
type sourceRequest struct {
	Action  string `json:"action"`
	Channel string `json:"channel"`
	Message string `json:"message"`

	// For a resend:
	Transport string    `json:"transport,omitempty"`
	Service   string    `json:"service,omitempty"`
	Version   string    `json:"version,omitempty"` // of the package to call; empty for the current one
	Identity  string    `json:"identity,omitempty"`
	Was       string    `json:"was,omitempty"` // the correlation ID of the failed attempt
	CID       string    `json:"cid,omitempty"`
	Time      time.Time `json:"time,omitzero"`
}

// sourceResult is the response to a [sourceRequest]. Standby means that the responding node does not
// consume the channel.
type sourceResult struct {
	Standby  bool       `json:"standby,omitempty"`
	Dead     bool       `json:"dead,omitempty"`
	Error    string     `json:"error,omitempty"`
	Resent   api.Resent `json:"resent,omitzero"`
	Warnings []string   `json:"warnings,omitempty"`
}

func (r sourceResult) err() error {
	if r.Error == "" {
		return nil
	}
	return errors.New(r.Error)
}

// findFailedInSource reports whether the source of t still retains it as a failed (dead) message.
// consumer is the node that has the source open, or nil if that is this node.
func (l *Log) findFailedInSource(ctx context.Context, t *actionTarget) (dead bool, consumer *member.View, err error) {
	dead, err = l.cfg.Sender.Sources().IsDead(ctx, t.summary.Channel, t.summary.Source)
	if !errors.Is(err, connector.ErrStandby) {
		return dead, nil, err
	}
	return l.callConsumerNode(ctx, actionCheck, t)
}

// discardFromSource removes a failed message from its source, and reports whether it was there.
func (l *Log) discardFromSource(ctx context.Context, t *actionTarget) (bool, error) {
	dead, err := l.cfg.Sender.Sources().Discard(ctx, t.summary.Channel, t.summary.Source)
	if errors.Is(err, connector.ErrStandby) {
		dead, _, err = l.callConsumerNode(ctx, actionDiscard, t)
	}
	return dead, err
}

// callConsumerNode sends an action on t to all other nodes, and returns the response of the node that
// consumes t's channel. dead reports whether the source had the failed message.
func (l *Log) callConsumerNode(ctx context.Context, action string, t *actionTarget) (dead bool, consumer *member.View, err error) {
	ctx, cancel := context.WithTimeout(ctx, consumerNodeTimeout)
	defer cancel()
	req := sourceRequest{Action: action, Channel: t.summary.Channel, Message: t.summary.Source}
	standby := func(context.Context) (sourceResult, error) { return sourceResult{Standby: true}, nil }
	err = fmt.Errorf("no reachable node consumes channel %s; try again when one has taken over", req.Channel)
	for _, r := range peer.AskAll(ctx, l.cfg.Nodes, sourcePath, req, standby) {
		switch {
		case r.Err != nil || r.Answer.Standby:
		case r.Answer.Error != "":
			err = r.Answer.err()
		default:
			return r.Answer.Dead, &r.Node, nil
		}
	}
	return false, nil, err
}

// send runs [Sender.send] locally, or on the node that has the message's source open if the input must
// come from that source.
func (l *Log) send(ctx context.Context, r *resend, originalVersion bool, out *api.Resent) error {
	if r.consumer == nil || !r.fromSource {
		return l.cfg.Sender.send(ctx, r, originalVersion, out)
	}
	req := sourceRequest{
		Action: actionResend, Channel: r.summary.Channel, Message: r.summary.Source, Transport: r.summary.Transport, Service: r.call.Service,
		Identity: r.message.Identity, Was: r.cid, CID: r.call.CID, Time: r.call.Message.Time,
	}
	if originalVersion {
		req.Version = r.summary.Version
	}
	var result sourceResult
	if err := l.cfg.Nodes.Ask(ctx, *r.consumer, sourcePath, req, &result); err != nil {
		r.warnings = append(r.warnings, fmt.Sprintf("%s, which consumes the channel, did not respond: %v", r.consumer.Name, err))
		return nil // the service may have been called, and out refers to the trace
	}
	r.warnings = append(r.warnings, result.Warnings...)
	if result.Error == "" {
		out.Service, out.Outcome, out.Status, out.Error = result.Resent.Service, result.Resent.Outcome, result.Resent.Status, result.Resent.Error
	}
	return result.err()
}

// localSourceAction performs a check, discard or resend that another node has forwarded to this node's
// source.
func (l *Log) localSourceAction(ctx context.Context, o sourceRequest) (result sourceResult, err error) {
	if l.cfg.Sender.Sources == nil {
		return sourceResult{Standby: true}, nil
	}
	switch sources := l.cfg.Sender.Sources(); o.Action {
	case actionCheck:
		result.Dead, err = sources.IsDead(ctx, o.Channel, o.Message)
	case actionDiscard:
		result.Dead, err = sources.Discard(context.WithoutCancel(ctx), o.Channel, o.Message)
	case actionResend:
		failed := &record{cid: o.Was, summary: summary{Transport: o.Transport, Channel: o.Channel, Source: o.Message, Service: o.Service, Version: o.Version}}
		r := &resend{
			actionTarget: &actionTarget{record: failed, message: api.Message{Identity: o.Identity}}, fromSource: true,
			call: &service.Call{CID: o.CID, Service: o.Service, Channel: o.Transport, Message: &service.Message{ID: o.Message, Source: o.Channel, Attempt: 1, Time: o.Time}},
		}
		err = l.cfg.Sender.send(context.WithoutCancel(ctx), r, o.Version != "", &result.Resent)
		result.Warnings = r.warnings
	default:
		err = fmt.Errorf("unknown action %.40q", o.Action)
	}
	if err != nil {
		result.Standby, result.Error = errors.Is(err, connector.ErrStandby), err.Error()
	}
	return result, nil
}
