package ledger

import (
	"context"
	"net/http"
	"time"

	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/todoapi"
)

// A restored ODB lacks the progress and the written keys of the runs after its backup.

func (l *Ledger) restoredAt(ctx context.Context) (time.Time, error) {
	if l.cfg.RestoredAt == nil {
		return time.Time{}, nil
	}
	return l.cfg.RestoredAt(ctx)
}

// predatesRestore reports whether the cluster was restored after a time.
func (l *Ledger) predatesRestore(ctx context.Context, at time.Time) (bool, error) {
	restored, err := l.restoredAt(ctx)
	return err == nil && restored.After(at), err
}

// watchAfterRestore makes the first runs after a restore log their keys. The backup lacks the failures that followed it.
func (t *tenure) watchAfterRestore(ctx context.Context, service string) error {
	l := t.ledger
	isFirst, err := l.predatesRestore(ctx, time.UnixMicro(t.inherited).Add(-ageReserve))
	if !isFirst {
		return err
	}
	t.stored.Unlogged = unloggedBatch{} // it was only running during the backup, and older input needs a decision anyway
	return l.storeWatch(ctx, t.integration, watchStart{service: service, gapLimit: t.inherited, written: t.written})
}

// checkRestoredInput makes all records of a resent input from before a restore possibly outdated, until an operator
// sends it anyway. It follows [attempt.setAge].
func (l *Ledger) checkRestoredInput(ctx context.Context, a *attempt) error {
	resend := a.control.Resend
	if resend == nil || a.turn == nil || a.replay() != nil {
		return nil
	}
	restored, err := l.restoredAt(ctx)
	if err != nil || !restored.After(a.read) && resend.Code != todoapi.CodeRestored {
		return err
	}
	isDecided := a.Restored.Equal(restored)
	a.HasHeld = a.HasHeld && isDecided
	if resend.SkipOutdated {
		a.lacksWrites = !isDecided
	} else {
		a.Restored, a.overrules = restored, true
	}
	return nil
}

// checkRestoredSource returns the call's error if its input waits for a decision. A request can have passed its channel
// while it waited for an ODB that was then rescued.
func (l *Ledger) checkRestoredSource(ctx context.Context, a *attempt) error {
	isNewRequest := a.request != nil && a.request.fromSender
	if isNewRequest && l.latest().ChannelControls()[a.channelID].Restored.Source {
		return service.Errorf(http.StatusServiceUnavailable, service.CodeBusy,
			"its channel waits for a decision, because its remembered keys were restored from an earlier state; see signalbox todo")
	}
	return l.checkRestoredFile(ctx, a)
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
	return service.Errorf(http.StatusBadRequest, todoapi.CodeRestored,
		"%s was being processed before the restore, and the backup does not show how much of it was delivered; "+
			"check the targets, and then send it anyway to process every record, or discard it", a.file)
}

func (l *Ledger) onlyOverwrites(ctx context.Context, a *attempt) (bool, error) {
	if l.cfg.OnlyOverwrites == nil {
		return false, nil
	}
	return l.cfg.OnlyOverwrites(ctx, a.call.Version())
}
