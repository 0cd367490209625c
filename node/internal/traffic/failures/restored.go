package failures

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/todoapi"
)

// restoredWarning is returned by a dry run for a message that a resend holds back until the operator sends it anyway.
const restoredWarning = "it predates the restore, and may have been delivered after the backup"

var errRestored = errors.New(restoredWarning + "; check the receiver, then discard it or send it anyway")

// checkRestored holds back an unresolved message whose later resends and progress a restore may have lost, and marks
// out accordingly. Any service can have an effect that must not repeat.
func (f *Manager) checkRestored(ctx context.Context, m messageapi.Message, req actionRequest, out *messageapi.Resent) (warnings []string, _ error) {
	if f.cfg.RestoredAt == nil || out.Resolved {
		return nil, nil
	}
	restoredAt, err := f.cfg.RestoredAt(ctx)
	if err != nil && m.DeadLetter != "" { // other messages can be resent while the ODB is unavailable
		return nil, fmt.Errorf("cannot check whether it predates a restore; try again when the ODB is available: %w", err)
	}
	wasSentAnyway := slices.ContainsFunc(m.History, func(a messageapi.MessageAttempt) bool { return a.Resend })
	lacksProgress := m.Code == todoapi.CodeRestored && !wasSentAnyway
	if !m.At.Before(restoredAt) && !lacksProgress {
		return nil, nil
	}
	out.Held = req.SkipOutdated
	out.Restored = out.Held || req.DryRun // once it is sent anyway, only newer values can hold it back
	switch {
	case req.DryRun:
		return []string{restoredWarning}, nil
	case out.Held:
		return nil, errRestored
	}
	return nil, nil
}
