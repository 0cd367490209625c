package mails

import (
	"context"
	"time"

	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/node/internal/runtime/outcomes"
)

// succeededKeep is how long the mails of a message are retained after its success. Its source removes the
// message later, so it delivers it again after a crash.
const succeededKeep = 24 * time.Hour

// queueEntry returns [resumable.Run.QueueEntry], or "".
func (t *Tracker) queueEntry(ctx context.Context) string {
	if run := resumable.Of(ctx, t.root); run != nil {
		return run.QueueEntry
	}
	return ""
}

// endMails limits the confirmed mails of a service that has succeeded to the redeliveries of its queue entry, so that
// a deliberate resend or a new message with the same ID sends them again. Without an entry, it deletes them.
func (t *Tracker) endMails(ctx context.Context, failed bool) {
	entry := t.queueEntry(ctx)
	if failed && entry == "" {
		return
	}
	for _, key := range t.ofServices {
		switch e := t.LookUp(ctx, key); {
		case !e.IsClosed(), failed && e.Succeeded == "":
		case failed: // a redelivery, whose resend needs the record
			e.Succeeded = ""
			e.Save(ctx, outcomes.Forever)
		case entry != "" && t.IsUpgraded():
			e.Succeeded = entry
			e.Save(ctx, succeededKeep)
		default:
			e.Delete(ctx)
		}
	}
}

// dropSucceeded returns e, unless its message has succeeded and the call is no redelivery of it. Then it deletes e.
func (t *Tracker) dropSucceeded(ctx context.Context, e *outcomes.Effect) *outcomes.Effect {
	if !e.IsClosed() || e.Succeeded == "" || resumable.Of(ctx, t.root).Redelivers(e.Succeeded) {
		return e
	}
	e.Delete(ctx)
	return t.NewEffect(e.Key)
}
