package mails

import (
	"context"
	"slices"

	"signalbox.internal/node/internal/runtime/outcomes"
)

// integrationKey returns the key of a mail for which the target of an integration passes its Message-ID.
func integrationKey(messageID string) string { return outcomes.Digest(messageID) }

// hasForgotten reports whether a complete mail belongs to an earlier run with the same ID, whose progress has
// expired. The message then counts as a new one. run can be nil.
func hasForgotten(run *outcomes.Run, e *outcomes.Effect) bool {
	return run != nil && e.Complete && e.Run == run.ID && !e.Started.Equal(run.Started)
}

// Mailed reports whether all recipients have an integration's mail. It fails while that is unknown. t can be nil.
func (t *Tracker) Mailed(ctx context.Context, messageID string) (bool, error) {
	if t == nil {
		return false, nil
	}
	e, err := t.read(ctx, integrationKey(messageID), t.Attempt().Run)
	if err != nil {
		return false, err
	}
	if e.IsOpen() {
		return false, await(ctx, e)
	}
	return e.Complete, nil
}

// HasUnknown reports whether a mail of a service on a connection has an unknown outcome. t can be nil.
func (t *Tracker) HasUnknown(ctx context.Context, serviceName, connection string) (bool, error) {
	if t == nil {
		return false, nil
	}
	undecided, err := t.Undecided(ctx, connection)
	return slices.ContainsFunc(undecided, func(e *outcomes.Effect) bool { return e.Service() == serviceName }), err
}

// AddRejected makes a record wait for an integration's incomplete mail: a decision resends it, and the list of
// recipients outlasts it. t can be nil.
func (t *Tracker) AddRejected(ctx context.Context, messageID string, rejected outcomes.RejectedRecord) error {
	if t == nil {
		return nil
	}
	e := t.LookUp(ctx, integrationKey(messageID))
	if !e.Exists() {
		return nil
	}
	return e.PassTo(ctx, rejected)
}
