package messagelog

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"time"

	"signalbox.internal/node/internal/connector"
)

// storedCall holds the data needed to rebuild a service call. The node that stores a message sends it
// to the node that replays the message.
type storedCall struct {
	At           time.Time       `json:"at"`
	Transport    string          `json:"transport"`
	Channel      string          `json:"channel"`
	Service      string          `json:"service"`
	Summary      summary         `json:"summary"`
	Input        []byte          `json:"input"`
	Context      json.RawMessage `json:"context,omitempty"` // a decrypted callContext
	RebuildError string          `json:"missing,omitempty"` // why the call cannot be rebuilt
}

// LoadForTrial returns an attempt from any node's log for undeployed code. It rejects an attempt that is
// incomplete or contains a secret. The entry's Message is not set.
func (l *Log) LoadForTrial(ctx context.Context, id string) (*Entry, error) {
	stored, err := runOnOwner(ctx, l, "/messages/call", messageRef{id}, l.localCall)
	if err != nil {
		return nil, err
	}
	if stored.RebuildError != "" {
		return nil, errors.New(stored.RebuildError)
	}
	r := &record{at: stored.At, summary: stored.Summary}
	r.summary.Transport, r.summary.Channel, r.summary.Service = stored.Transport, stored.Channel, stored.Service
	e := newEntry(r)
	e.Input = stored.Input
	if stored.Context != nil {
		e.context, err = decodeContext(stored.Context)
	}
	return e, err
}

// localCall returns the stored call of a message on this node for a replay, or the reason why the call
// cannot be rebuilt.
func (l *Log) localCall(ctx context.Context, req messageRef) (storedCall, error) {
	l.awaitFlush(ctx)
	r, input, _, err := l.get(ctx, req.ID)
	if err != nil {
		return storedCall{}, err
	}
	if r == nil {
		return storedCall{RebuildError: "it is no longer stored; messages are deleted when they expire or when storage is full"}, nil
	}
	_, lost := l.contextOf(r)
	if err := cmp.Or(checkResendable(r, input), lost); err != nil {
		reason, _ := errors.AsType[NotResendableError](err)
		return storedCall{RebuildError: cmp.Or(string(reason), err.Error())}, nil // the reason is the response
	}
	if l.cfg.Secrets.In(input) || l.cfg.Secrets.In(l.decrypt(r.summary.Context, r.cid, "context")) {
		return storedCall{RebuildError: errHasSecret.Error()}, nil
	}
	s := r.summary
	s.Spans = nil
	return storedCall{At: r.at, Transport: s.Transport, Channel: s.Channel, Service: s.Service, Summary: s, Input: input, Context: l.decrypt(s.Context, r.cid, "context")}, nil
}

// CheckLetterForTrial fails if messages.content or messages.redact hide any part of a dead letter, or if it
// contains a secret. Undeployed code could reveal its input by returning it.
func (l *Log) CheckLetterForTrial(channel string, message *connector.Delivery) error {
	rule := l.rules.Load().forChannel(channel)
	_, hidden := redacted(message.Body, rule.redact)
	switch {
	case rule.content == keepNone:
		return errors.New("the setting messages.content=none hides its input")
	case l.containsSecret(message):
		return errHasSecret
	case hidden || len(rule.redact) > 0 && !json.Valid(message.Body) || needsRedaction([]any{message.Meta, message.Origin}, rule.redact):
		return errors.New("its input may contain fields that messages.redact hides")
	}
	return nil
}
