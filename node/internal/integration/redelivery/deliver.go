package redelivery

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/node/internal/runtime/pipeline/ledger"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/odb"
)

// Deliver replays the files or messages of a question, and returns their number. It starts with the newest, so that an
// older one skips the keys of all later ones, and a failure leaves no older value. The question remains if a replay has
// rejected records, if a file was discarded, or if a target has a queue.
func (m Manager) Deliver(ctx context.Context, q *Question, account string) (int, error) {
	for _, channel := range q.integration.Channels {
		if err := m.Snapshot().CheckResumed(channel.Kind, channel.Name); err != nil {
			return 0, odb.Errorf(odb.Conflict, "deliver again the input of", q.integration.Name, "the cluster is paused after a restore; resume it first")
		}
	}
	inputs := q.plan.inputs
	replay := func(in ledger.DeliveredInput, r resumable.Replay) error {
		return m.Replayer.ReplayMessage(ctx, q.integration.Services[0].Name, in.CID, account, r)
	}
	if q.Inputs.Source == integrationapi.SourceFile {
		done, err := m.openDoneFolder(ctx, q.integration.Channels[0], inputs)
		if err != nil {
			return 0, err
		}
		defer done.release()
		replay = func(in ledger.DeliveredInput, r resumable.Replay) error { return done.replay(ctx, m.Replayer, in, r) }
	}
	for i, in := range slices.Backward(inputs) {
		// Only a file outlasts its discard, and a mirror would take it for a complete input.
		if !in.Done && (q.Inputs.Source != integrationapi.SourceFile || q.situation.keyed.Mirrors) {
			return 0, incomplete(q, "%s has not completed, so older input could overwrite its values; resend it and try again. If it was discarded, %s", nameOf(in), askSender)
		}
		switch err := replay(in, resumable.Replay{Run: in.Run, Age: in.Age, Through: q.situation.Through, OnlyKeys: !in.Done}); {
		case errors.Is(err, errNotDiscarded):
			return 0, incomplete(q, "%s was not delivered again: %v; resend or discard it and try again, or %s", nameOf(in), err, askSender)
		case err != nil && !in.Done:
			return 0, incomplete(q, "the keys of the discarded file %s cannot be read, so older input could overwrite them: %v; %s", nameOf(in), err, askSender)
		case err != nil:
			return 0, incomplete(q, "%s was not delivered again: %v; remove the cause and try again, or %s", nameOf(in), err, askSender)
		case in.Omitted > 0:
			return 0, incomplete(q, "the newest %d inputs were delivered again, but those before %s are no longer listed; %s", len(inputs)-i, nameOf(in), askSender)
		}
	}
	if err := m.Ledger.UpdateDeliveries(ctx, q.integration.Name, q.markReplayed); err != nil {
		return 0, err
	}
	return len(slices.DeleteFunc(slices.Clone(inputs), isUnfinished)), nil
}

// markReplayed leaves the number of rejected records to the ledger, which learns it from each replay.
func (q *Question) markReplayed(d *ledger.Deliveries) {
	for _, planned := range q.plan.inputs {
		i := slices.IndexFunc(d.Inputs, func(in ledger.DeliveredInput) bool { return in.Run == planned.Run })
		if i < 0 || d.Inputs[i].Done != planned.Done {
			continue
		}
		in := &d.Inputs[i]
		in.Repairs = q.situation.isAffected(planned) || !in.Done // older input has skipped the keys of a discarded one
		in.Targets, in.Accepted, in.Resent = q.situation.keyed.Digests, nil, nil
		in.Wrote, in.Omitted, in.Queued = true, planned.Omitted, q.situation.keyed.Queues
	}
}

func isUnfinished(in ledger.DeliveredInput) bool { return !in.Done }

const askSender = "have the sender deliver the current data, and dismiss the item"

func incomplete(q *Question, format string, args ...any) error {
	return odb.Errorf(odb.Conflict, "deliver again the input of", q.integration.Name, format, args...)
}

func nameOf(in ledger.DeliveredInput) string {
	return cmp.Or(in.File, "the message "+in.CID) + " of " + in.Started.UTC().Format(time.RFC3339)
}
