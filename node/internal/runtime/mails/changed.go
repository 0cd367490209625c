package mails

import (
	"context"
	"slices"

	"signalbox.internal/node/internal/platform/mailoutcome"
)

// requireNoChangedMail fails a retry's mail while an earlier attempt has an unconfirmed one for the same recipient.
// Their content can differ, for example by the current time, and then so do their keys.
func (t *Tracker) requireNoChangedMail(ctx context.Context, m mailoutcome.Mail) error {
	own := t.Attempt()
	if !own.Retry {
		return nil
	}
	undecided, err := t.Undecided(ctx, m.Connection)
	if err != nil {
		return errUnchecked(err)
	}
	isOwn := func(identity, _ string) bool { return identity == own.Identity }
	for _, e := range slices.Backward(undecided) {
		// After a mail that was reported to this attempt, the service has continued with another one.
		if e.IsAwaitedBy(isOwn) && !e.IsReported() && slices.ContainsFunc(m.Recipients, e.MayHave) {
			return await(ctx, e)
		}
	}
	return nil
}
