package redelivery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/node/internal/runtime/ledger"
	"signalbox.internal/node/wire/integrations"
	"signalbox.internal/odb"
)

// Deliver replays the files or messages of a question, ends it, and returns their number. It starts with the newest, so
// that an older one skips the keys of all later ones, and a failure leaves no older value.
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
	if q.Inputs.Source == integrations.SourceFile {
		done, err := m.openDoneFolder(ctx, q.integration.Channels[0])
		if err != nil {
			return 0, err
		}
		defer done.release()
		replay = func(in ledger.DeliveredInput, r resumable.Replay) error { return done.replay(ctx, m.Replayer, in, r) }
	}
	for i, in := range slices.Backward(inputs) {
		err := errUnfinished
		if in.Done {
			err = replay(in, resumable.Replay{Age: in.Age, Through: q.situation.Through})
		}
		if err != nil {
			return 0, incomplete(q, "%s was not delivered again: %v", nameOf(in), err)
		}
		if in.Omitted > 0 {
			return 0, incomplete(q, "the newest %d inputs were delivered again, but those before %s are no longer listed", len(inputs)-i, nameOf(in))
		}
	}
	return len(inputs), m.Ledger.UpdateDeliveries(ctx, q.integration.Name, func(d *ledger.Deliveries) {
		for _, in := range inputs {
			d.Inputs = slices.DeleteFunc(d.Inputs, func(other ledger.DeliveredInput) bool { return other.Run == in.Run })
			in.Targets, in.Accepted, in.Resent, in.Wrote = q.situation.keyed.Digests, nil, nil, true
			d.Add(in)
		}
	})
}

var errUnfinished = errors.New("its run has not completed")

func incomplete(q *Question, format string, args ...any) error {
	return odb.Errorf(odb.Conflict, "deliver again the input of", q.integration.Name,
		"%s; remove the cause and try again, or have the sender deliver the current data, and dismiss the item", fmt.Sprintf(format, args...))
}

func nameOf(in ledger.DeliveredInput) string {
	return cmp.Or(in.File, "the message "+in.CID) + " of " + in.Started.UTC().Format(time.RFC3339)
}
