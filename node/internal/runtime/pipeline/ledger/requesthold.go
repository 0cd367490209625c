package ledger

import (
	"context"
	"net/http"
	"slices"

	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/odb/message"
)

var (
	wasDelivered   = message.Template{Code: "held_equal_delivered", Text: "it was held back, because an identical request has since been delivered"}
	mayBeDelivered = message.Template{Code: "held_equal_possible", Text: "it was held back, because its sender may have delivered it with an identical request"}
	senderGaveUp   = message.Template{
		Code: "sender_gave_up",
		Text: "nothing was delivered, because the ODB was slow and the sender has given up; it may have repeated the request on another node",
	}
)

// The resend of a synchronous request is held back if a retry by its sender has or may have delivered it.

func isHeldBack(err error) bool {
	return err != nil && service.AsError(err).Code == todoapi.CodeHeldBack
}

// hold returns the call's error, unless the operator has corrected the request or sends it anyway.
func (a *attempt) hold(reason message.Template) error {
	switch {
	case a.isCorrected():
		return nil
	case !a.control.Resend.SkipOutdated:
		a.overrules = true
		return nil
	}
	return service.ErrorWith(http.StatusUnprocessableEntity, todoapi.CodeHeldBack, reason.New().Extended("; discard the message, or resend it anyway if the receiver lacks it"))
}

// holdUnknown is [attempt.hold] for a request of which no node knows whether its sender has repeated it. Writes by key
// need no hold, because the keys of the retry are logged.
func (l *Ledger) holdUnknown(ctx context.Context, a *attempt) error {
	switch isHarmless, err := l.onlyOverwrites(ctx, a); {
	case err != nil:
		return unavailable(err)
	case isHarmless:
		return nil
	}
	return a.hold(mayBeDelivered)
}

// checkEqualRequests checks a resend against the entries of its fingerprint, oldest first.
func (l *Ledger) checkEqualRequests(ctx context.Context, a *attempt, entries []requestEntry) error {
	own := slices.IndexFunc(entries, func(entry requestEntry) bool { return entry.Key == a.key })
	switch {
	case a.control.Resend == nil || own < 0:
		return nil
	case !entries[own].Delivered.IsZero():
		return a.hold(wasDelivered)
	case !entries[own].Unchecked || a.call.Identity.Repeatable: // the retry of the latter has the same run
		return nil
	case own > 0: // it may be the retry of an earlier one
		return a.hold(mayBeDelivered)
	case l.cfg.Alone(): // a retry would have found the entry in this node's memory
		return nil
	}
	return l.holdUnknown(ctx, a)
}

// unrecordedCodes are the errors after which a request can lack a run although its sender tries again. It has not reached
// the integration, or its node has failed before the ODB was available. A held resend replaces the original code.
var unrecordedCodes = []string{service.CodeBusy, service.CodeDisabled, service.CodeNotFound, todoapi.CodeHeldBack}

// checkUnrecorded checks a resend that has no run.
func (l *Ledger) checkUnrecorded(ctx context.Context, a *attempt) error {
	resend := a.control.Resend
	if resend == nil || a.control.Repeat || !slices.Contains(unrecordedCodes, resend.Code) {
		return nil
	}
	return l.holdUnknown(ctx, a)
}

// yieldToRetry stops a new run before its first delivery, if its sender's retry may have started another.
func (a *attempt) yieldToRetry() error {
	r := a.request
	isFirstAttempt := r.isAnonymous() && !r.claimed
	if !isFirstAttempt || !a.stored || !r.wasMissed() || a.hasMarks() {
		return nil
	}
	r.entry.Unchecked = true
	return service.ErrorWith(http.StatusServiceUnavailable, service.CodeBusy, senderGaveUp.New())
}
