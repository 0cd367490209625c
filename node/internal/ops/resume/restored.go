package resume

import (
	"context"
	"fmt"
	"slices"
	"time"

	pausewire "signalbox.internal/node/wire/pause"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

const (
	opDecide = "decide on restored channels"

	// applyTimeout is how long a decision waits for this node to apply it.
	applyTimeout = 15 * time.Second
)

// Decide ends the wait of channels after a restore. It returns the channels that it has completed, also with an error.
// An interrupted discard leaves the rest of its backlog held, so it can be repeated.
func (m Manager) Decide(ctx context.Context, in pausewire.RestoreDecision) (pausewire.RestoreDecided, error) {
	out := pausewire.RestoreDecided{Channels: []string{}}
	controls, err := m.Store.ReadControls(ctx)
	if err != nil {
		return out, fmt.Errorf("%s: %w", opDecide, err)
	}
	channels, err := selectRestored(m.Reconciler.Snapshot(), controls, in)
	if err != nil {
		return out, err
	}
	for _, d := range channels {
		restored := controls[d.ID].Restored
		if in.Decision == pausewire.Discard {
			err = m.discard(ctx, d.ID, restored.LastSeq)
		}
		if err == nil {
			err = m.Release(ctx, d.ID)
		}
		if err != nil {
			return out, fmt.Errorf("%s the restored messages of %s: %w", in.Decision, d.Name, err)
		}
		out.Channels = append(out.Channels, d.Name)
		out.Messages += restored.Messages
	}
	return out, nil
}

// selectRestored returns the channels to which a decision applies.
func selectRestored(snap *odb.Snapshot, controls map[string]odb.ChannelControl, in pausewire.RestoreDecision) (channels []odb.Definition, err error) {
	if !slices.Contains([]string{pausewire.Deliver, pausewire.Discard, pausewire.Dismiss}, in.Decision) {
		return nil, odb.Errorf(odb.Invalid, opDecide, "", "the decision must be deliver, discard or dismiss, not %.50q", in.Decision)
	}
	if in.All == (len(in.Channels) > 0) {
		return nil, odb.Errorf(odb.Invalid, opDecide, "", "exactly one of channels and all is required")
	}
	waits := func(d odb.Definition) bool {
		restored := controls[d.ID].Restored
		return !restored.At.IsZero() && (restored.Messages == 0) == (in.Decision == pausewire.Dismiss)
	}
	named := map[string]bool{}
	for _, name := range in.Channels {
		d, exists := snap.Get("channel", odb.CleanName(name))
		if !exists {
			return nil, odb.Errorf(odb.NotFound, opDecide, "", "the channel %.200q does not exist; nothing was changed; signalbox todo lists what waits", name)
		}
		if !waits(d) {
			return nil, odb.Errorf(odb.Conflict, opDecide, "", "the channel %s has nothing to %s; another operator may have decided first; nothing was changed", d.Name, in.Decision)
		}
		named[d.ID] = true
	}
	for _, d := range snap.List("channel") {
		if named[d.ID] || in.All && waits(d) {
			channels = append(channels, d)
		}
	}
	return channels, nil
}

// discard deletes the messages of a held queue up to a sequence number.
func (m Manager) discard(ctx context.Context, queue string, lastSeq int64) error {
	for {
		messages, err := m.Queues.ReadQueue(ctx, odb.QueueQuery{Queue: queue, Limit: odb.MaxBatch, MaxBytes: odb.MaxBatchBytes})
		var restored []odb.Settlement
		for _, message := range messages {
			if message.Seq <= lastSeq {
				restored = append(restored, odb.Settlement{Queue: queue, Seq: message.Seq})
			}
		}
		if err != nil || len(restored) == 0 {
			return err
		}
		if err := m.Queues.SettleQueued(ctx, restored); err != nil {
			return err
		}
	}
}

// Release ends the wait of the channel with an ID, if it has one, and returns when this node has applied that.
func (m Manager) Release(ctx context.Context, id string) error {
	waits := func() bool { return !m.Reconciler.Snapshot().ChannelControls()[id].Restored.At.IsZero() }
	if !waits() { // only a stopped cluster starts to wait
		return nil
	}
	err := m.Store.ChangeControls(ctx, func(controls map[string]odb.ChannelControl) {
		control := controls[id]
		control.Restored = odb.RestoredChannel{}
		if !control.Paused {
			control.Since = m.Now().UTC() // the wait must not use up max_wait
		}
		controls[id] = control
	})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, applyTimeout)
	defer cancel()
	for m.Reconciler.Hint(); waits(); {
		if !backoff.Sleep(ctx, 25*time.Millisecond) {
			return odb.Errorf(odb.Unavailable, opDecide, "", "the decision is stored, but this node has not applied it yet; check with signalbox todo")
		}
	}
	return nil
}
