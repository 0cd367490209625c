package ledger

import (
	"context"
	"slices"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/internal/storage/deadletter"
)

// This file has what runs and resends do with the question of a record. None of it approves one.

// questionOf returns nil unless a rejection asks for an approval. body is its record.
func (l *Ledger) questionOf(r store.Rejection, body []byte) *deadletter.Question {
	if r.Question == nil {
		return nil
	}
	now := l.cfg.Now().UTC().Truncate(time.Microsecond)
	return &deadletter.Question{
		ID: r.Question.ID, Version: digest(r.Question.ID, string(body)), Text: l.visibleReason(r.Params["message"]),
		Since: now, Due: now.Add(time.Duration(r.Question.Seconds) * time.Second),
	}
}

// isSameRecord reports whether two JSON texts differ at most in their formatting.
func isSameRecord(a, b []byte) bool {
	first, errFirst := value.Parse(a)
	second, errSecond := value.Parse(b)
	return errFirst == nil && errSecond == nil && value.JSON(first) == value.JSON(second)
}

// describeResend returns the rejection that an attempt resends. It has approvals only if the input is not corrected.
func (a *attempt) describeResend(ctx context.Context) (*store.Resend, error) {
	resend, err := resendOf(ctx, a.claim)
	if err != nil || len(a.claim.Record.Approved) == 0 {
		return resend, err
	}
	stored, err := a.claim.Message(ctx)
	if err == nil && isSameRecord(stored.Body, a.call.Input) {
		resend.Approved = slices.Clone(a.claim.Record.Approved)
	}
	return resend, err
}

// askAgain updates a resent record and its message for a new rejection. A question about a correction replaces the
// content, because an approval must deliver what was asked about.
func (l *Ledger) askAgain(c *deadletter.Claim, message *connector.Delivery, r store.Rejection) error {
	record, earlier := c.Record, c.Record.Question
	record.Question, record.Declined, record.Closed = nil, false, nil
	if r.Question == nil {
		return nil
	}
	body, err := storedRecord(r.Record)
	if err != nil {
		return err
	}
	if !isSameRecord(message.Body, body) {
		message.Body, c.Size = body, int64(len(body))
		record.Corrected, record.Approved = true, nil
	}
	record.Question = l.questionOf(r, message.Body)
	if earlier != nil && earlier.Version == record.Question.Version { // a resend does not extend the wait
		record.Question = earlier
	}
	return nil
}

// continueQuestion prevents a run that reads a record again from undoing a decision, or from extending its wait. The run
// knows no approvals, so it asks the first question again.
func continueQuestion(next, earlier *deadletter.Record) {
	asked := next.Question
	switch {
	case asked == nil:
	case earlier.Declined, slices.Contains(earlier.Approved, asked.ID):
		next.Stage, next.Reason, next.Cause, next.Missing = earlier.Stage, earlier.Reason, earlier.Cause, earlier.Missing
		next.Question, next.Approved, next.Declined = earlier.Question, earlier.Approved, earlier.Declined
		next.Closed = earlier.Closed
	case earlier.Question != nil:
		asked.Since, asked.Due = earlier.Question.Since, earlier.Question.Due
	}
}
