package failures

import (
	"context"
	"fmt"
	"slices"

	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/odb/message"
)

// predatesRestore applies to a message that a resend holds back until the operator sends it anyway.
var predatesRestore = message.Template{Code: "resend_restored", Text: "it predates the restore, and may have been delivered after the backup"}

// checkRestored holds back an unresolved message whose later resends and progress a restore may have lost, and marks
// out accordingly. Any service can have an effect that must not repeat.
func (f *Manager) checkRestored(ctx context.Context, m messageapi.Message, req actionRequest, out *messageapi.Resent) (message.List, error) {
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
		return message.List{*predatesRestore.New()}, nil
	case out.Held:
		return nil, predatesRestore.New().Extended("; check the receiver, then discard it or send it anyway")
	}
	return nil, nil
}
