package outcomes

import (
	"context"
	"fmt"
	"slices"
	"unicode/utf8"

	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
)

// maxStoredCorrections is how many effects of one call store its corrected input. A file can have thousands.
const maxStoredCorrections = 20

// correction is the edited input from which an unconfirmed effect was generated.
type correction struct {
	input *string // nil if it was not stored, or cannot be decrypted
}

// isCorrection reports whether an operator has edited the call's input.
func (t *Tracker) isCorrection() bool {
	return t.root.Exchange != nil && t.root.Exchange.Correction != nil
}

// noteCorrection adds the call's corrected input to the details of an effect. A failed message retains only the
// original, which a decision must not send.
func (t *Tracker) noteCorrection(d *details) {
	if !t.isCorrection() {
		return
	}
	d.Effect.Corrected = t.waiter().Identity
	count := 0
	t.update(func() {
		t.effects.corrected++
		count = t.effects.corrected
	})
	if edited := t.root.Exchange.Correction.Edited; !d.Hidden && utf8.Valid(edited) && count <= maxStoredCorrections {
		d.Correction = edited
	}
}

// correctionOf returns nil unless a corrected message waits for the record.
func (s *Store) correctionOf(ctx context.Context, d details) *correction {
	isCorrected := func(m messageRef) bool { return m.Identity == d.Effect.Corrected }
	if d.Effect.Corrected == "" || !slices.ContainsFunc(d.Messages, isCorrected) {
		return nil
	}
	s.decrypt(ctx, &d)
	if d.Correction == nil {
		return &correction{}
	}
	return &correction{input: new(string(d.Correction))}
}

// resend resends messages, with the correction if the decision was about one.
func (d Decision) resend(ctx context.Context, log Messages, ids []string, account string, p content.Permission) (messageapi.ResentMessages, error) {
	in := messageapi.Resend{IDs: ids, Key: odb.NewID(), SkipResolved: true}
	if d.correction == nil {
		return log.Resend(ctx, in, account, content.Permission{})
	}
	const advice = "discard the message if the receiver has the correction, or correct it again"
	if d.correction.input == nil {
		return messageapi.ResentMessages{}, fmt.Errorf("message %s was not resent, because its correction is unavailable; %s", ids[0], advice)
	}
	in.Input = d.correction.input
	out, err := log.Resend(ctx, in, account, p)
	if err != nil {
		return out, fmt.Errorf("message %s was not resent: %w; %s", ids[0], err, advice)
	}
	return out, nil
}
