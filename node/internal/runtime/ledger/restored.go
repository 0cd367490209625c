package ledger

import (
	"context"
	"net/http"
	"time"

	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/todo"
)

// A restored ODB lacks the progress and the written keys of the runs after its backup.

// predatesRestore reports whether the cluster was restored after a time.
func (l *Ledger) predatesRestore(ctx context.Context, at time.Time) (bool, error) {
	if l.cfg.RestoredAt == nil {
		return false, nil
	}
	restored, err := l.cfg.RestoredAt(ctx)
	return err == nil && restored.After(at), err
}

// checkRestoredFile fails a file that the original cluster has started, but of which the backup has no run, unless
// starting it again is harmless. It returns the call's error.
func (l *Ledger) checkRestoredFile(ctx context.Context, a *attempt) error {
	modified := parseFileID(a.FileMessage).modified
	if !a.control.Redelivered || a.control.Resend != nil || a.stored || modified.IsZero() {
		return nil
	}
	switch isOlder, err := l.predatesRestore(ctx, modified); {
	case err != nil:
		return unavailable(err)
	case !isOlder:
		return nil
	}
	switch isHarmless, err := l.onlyOverwrites(ctx, a); {
	case err != nil:
		return unavailable(err)
	case isHarmless: // later files still wait for it
		return nil
	}
	return service.Errorf(http.StatusBadRequest, todo.CodeRestored,
		"%s was being processed before the restore, and the backup does not show how much of it was delivered; "+
			"check the targets, and then send it anyway to process every record, or discard it", a.file)
}

func (l *Ledger) onlyOverwrites(ctx context.Context, a *attempt) (bool, error) {
	if l.cfg.OnlyOverwrites == nil {
		return false, nil
	}
	return l.cfg.OnlyOverwrites(ctx, a.call.Version())
}
