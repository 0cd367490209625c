package outcomes

import (
	"context"
	"slices"

	"signalbox.internal/odb"
)

// isRetry reports whether an earlier attempt at the call's message or job run has failed.
func (t *Tracker) isRetry() bool {
	message, job := t.root.Message, t.root.Job
	return t.resent || message != nil && message.Attempt > 1 || job != nil && job.Attempt > 1
}

// requireNoChangedMail fails a retry's mail while an earlier attempt has an unconfirmed one for the same recipient.
// Their content can differ, for example by the current time, and then so do their keys.
func (t *Tracker) requireNoChangedMail(ctx context.Context, r *mailRecord) error {
	if !t.isRetry() {
		return nil
	}
	isOwn := func(m messageRef) bool { return m.Identity == t.message.Identity }
	var earlier odb.Once
	_, err := t.ledger.eachUnknown(ctx, func(_ string, o odb.Once, d *details) {
		if d.Mail == nil || d.Connection != r.mail.Connection || !slices.ContainsFunc(d.Messages, isOwn) {
			return
		}
		reported := false // to this attempt, so the service has continued with another mail
		t.update(func() { reported = t.mails.unknown[o.Key] })
		isSending := func(recipient string) bool { return slices.Contains(d.Mail.Sending, recipientDigest(o.Key, recipient)) }
		if !reported && slices.ContainsFunc(r.mail.Recipients, isSending) {
			earlier = o
		}
	})
	if err != nil {
		return errMailUnchecked(err)
	}
	if earlier.Key == "" {
		return nil
	}
	return t.awaitMail(ctx, earlier)
}
