package mails

import (
	"context"
	"net/http"

	"signalbox.internal/node/internal/platform/mailoutcome"
	"signalbox.internal/node/service"
)

// requireDecidedOriginal fails a correction while an HL7 receiver may have the original, whose record has another key.
func (t *Tracker) requireDecidedOriginal(ctx context.Context, connection string) error {
	if _, isCorrection := t.correction(); !isCorrection {
		return nil
	}
	undecided, err := t.Undecided(ctx, connection)
	if err != nil {
		return service.Errorf(http.StatusServiceUnavailable, service.CodeBusy, "cannot check whether the receiver may have the original message: %v", err)
	}
	own := t.Attempt()
	isOriginal := func(identity, cid string) bool { return identity == own.Identity || cid == own.CID }
	for _, e := range undecided {
		if e.HL7 && e.IsAwaitedBy(isOriginal) {
			return mailoutcome.UnknownHL7(connection)
		}
	}
	return nil
}
