package resume

import (
	"context"
	"fmt"
	"slices"
	"time"

	"signalbox.internal/node/internal/storage/pause"
	"signalbox.internal/node/wire/pauseapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

const (
	opDecide = "decide on restored channels"

	// applyTimeout is how long a decision waits for this node to apply it.
	applyTimeout = 15 * time.Second
)

// Decide ends the wait of channels and jobs after a restore. It returns those that it has completed, also with an error.
// An interrupted discard leaves the rest of its backlog held, so it can be repeated.
func (m Manager) Decide(ctx context.Context, in pauseapi.RestoreDecision) (pauseapi.RestoreDecided, error) {
	out := pauseapi.RestoreDecided{Channels: []string{}}
	controls, err := m.Store.ReadControls(ctx)
	if err != nil {
		return out, fmt.Errorf("%s: %w", opDecide, err)
	}
	states, err := m.JobStates(ctx)
	if err != nil {
		return out, fmt.Errorf("%s: %w", opDecide, err)
	}
	snap := m.Reconciler.Snapshot()
	for _, job := range pause.HeldJobs(snap, states) {
		controls[job.ID] = odb.ChannelControl{Restored: odb.RestoredChannel{At: job.Since, Source: true}}
	}
	selected, err := selectRestored(snap, controls, in)
	if err != nil {
		return out, err
	}
	for _, d := range selected {
		restored := controls[d.ID].Restored
		remainder := nothing
		switch {
		case d.Kind == "job":
			err = m.PauseJob(ctx, odb.JobState{Job: d.ID})
		case in.Decision == pauseapi.Discard:
			remainder = odb.RestoredChannel.WithoutBacklog
			err = m.discard(ctx, d.ID, restored.LastSeq)
		}
		if err == nil {
			err = m.release(ctx, d.ID, remainder)
		}
		if err != nil {
			return out, fmt.Errorf("%s the restored messages of %s: %w", in.Decision, d.Name, err)
		}
		out.Channels = append(out.Channels, d.Name)
		out.Messages += restored.Messages
	}
	return out, nil
}

// selectRestored returns the channels and jobs to which a decision applies.
func selectRestored(snap *odb.Snapshot, controls map[string]odb.ChannelControl, in pauseapi.RestoreDecision) ([]odb.Definition, error) {
	if !slices.Contains([]string{pauseapi.Deliver, pauseapi.Discard, pauseapi.Dismiss}, in.Decision) {
		return nil, odb.Errorf(odb.Invalid, opDecide, "", "the decision must be deliver, discard or dismiss, not %.50q", in.Decision)
	}
	if in.All == (len(in.Channels) > 0) {
		return nil, odb.Errorf(odb.Invalid, opDecide, "", "exactly one of channels and all is required")
	}
	all := slices.Concat(snap.List("channel"), snap.List("job"))
	waiting := slices.DeleteFunc(slices.Clone(all), func(d odb.Definition) bool { return !accepts(controls[d.ID].Restored, in.Decision) })
	named := map[string]bool{}
	for _, given := range in.Channels {
		name := odb.CleanName(given)
		hasName := func(d odb.Definition) bool { return d.Name == name }
		if !slices.ContainsFunc(all, hasName) {
			return nil, odb.Errorf(odb.NotFound, opDecide, "", "the channel or job %.200q does not exist; nothing was changed; signalbox todo lists what waits", given)
		}
		if !slices.ContainsFunc(waiting, hasName) {
			return nil, odb.Errorf(odb.Conflict, opDecide, "", "%s has nothing to %s; another operator may have decided first; nothing was changed", name, in.Decision)
		}
		named[name] = true
	}
	return slices.DeleteFunc(waiting, func(d odb.Definition) bool { return !in.All && !named[d.Name] }), nil
}

// accepts reports whether a decision applies to what a restore has left of a channel or job.
func accepts(restored odb.RestoredChannel, decision string) bool {
	switch decision {
	case pauseapi.Deliver:
		return restored.Waits()
	case pauseapi.Discard:
		return restored.Messages > 0
	}
	return !restored.At.IsZero() && !restored.Waits()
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

// Release ends the wait for the deleted backlog of the channel with an ID, if it has one.
func (m Manager) Release(ctx context.Context, id string) error {
	return m.release(ctx, id, odb.RestoredChannel.WithoutBacklog)
}

// nothing is the remainder of a decision that ends a channel's wait.
func nothing(odb.RestoredChannel) odb.RestoredChannel { return odb.RestoredChannel{} }

// release reduces what a channel waits for to its remainder, and returns when this node has applied that.
func (m Manager) release(ctx context.Context, id string, remainder func(odb.RestoredChannel) odb.RestoredChannel) error {
	waits := func() bool {
		restored := m.Reconciler.Snapshot().ChannelControls()[id].Restored
		return restored != remainder(restored)
	}
	if !waits() { // a wait starts only while the ODB is unavailable
		return nil
	}
	err := m.Store.ChangeControls(ctx, func(controls map[string]odb.ChannelControl) {
		control := controls[id]
		control.Restored = remainder(control.Restored)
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
