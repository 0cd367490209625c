package outcomes

import (
	"context"
	"time"

	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/odb"
)

// succeededKeep is how long the mails of a queued message are retained after its success. The queue removes the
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
	l, entry := t.ledger, t.queueEntry(ctx)
	if failed && entry == "" {
		return
	}
	for _, key := range t.mails.ofServices {
		o := l.lookUp(ctx, key)
		d := mailDetailsOf(o)
		switch {
		case o.State != odb.OnceDone, failed && d.Mail.Succeeded == "":
			continue
		case failed: // a redelivery, whose resend needs the record
			d.Mail.Succeeded, o.Left = "", forever
		case entry != "" && l.groupsMails.Load():
			d.Mail.Succeeded, o.Left = entry, succeededKeep
		default:
			l.put(ctx, deletion(o), false)
			continue
		}
		o.Answer = d.encode()
		l.put(ctx, odb.OnceChange{To: o, Holders: []string{o.Holder}}, false)
	}
}

// dropSucceeded returns o, unless its message has succeeded and the call is no redelivery of it. Then it deletes o.
func (t *Tracker) dropSucceeded(ctx context.Context, o odb.Once) odb.Once {
	entry := mailDetailsOf(o).Mail.Succeeded
	if o.State != odb.OnceDone || entry == "" || entry == t.queueEntry(ctx) {
		return o
	}
	t.ledger.put(ctx, deletion(o), false)
	return odb.Once{}
}
