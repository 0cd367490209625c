package ledger

import (
	"context"
	"errors"
	"strconv"
	"time"

	"signalbox.internal/node/internal/runtime/pipeline/memory"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

// A remembered key is wrong if a target receives an older value afterwards, or if its queue cannot deliver it.

// forgetPatience limits how long an attempt that has lost the lease waits for the memory.
const forgetPatience = time.Minute

// sending implements [store.Memory.Sending].
func (a *attempt) sending(claims []int) string {
	if a.turn == nil || a.turn.tenure.check() != nil { // the write will not start
		return ""
	}
	a.underWay = a.memory.KeysOf(claims)
	if len(a.underWay) != 1 {
		return ""
	}
	return strconv.FormatUint(a.underWay[0], 16)
}

// forgetUnderWay ends an attempt. If it has lost the lease, its last write may have arrived after a newer one.
func (l *Ledger) forgetUnderWay(ctx context.Context, a *attempt) {
	if len(a.underWay) == 0 || a.turn.tenure.check() == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, forgetPatience)
	defer cancel()
	for {
		err := l.forgetInPackage(ctx, a.Service, a.underWay)
		if err == nil {
			return
		}
		if a.control.NoteCheckpoint() || !backoff.Sleep(ctx, time.Second) {
			l.cfg.Log.WarnContext(ctx, "cannot forget the keys that an interrupted run was sending; run signalbox integrations forget", "integration", a.integration, "error", err)
			return
		}
	}
}

// forgetQueued waits for the run that uses the memory.
func (l *Ledger) forgetQueued(ctx context.Context, a *attempt, id string) error {
	key, err := strconv.ParseUint(id, 16, 64)
	if err != nil {
		return nil //nolint:nilerr // a correction has changed it
	}
	for {
		err := l.forgetInPackage(ctx, a.call.Service, []uint64{key})
		if !errors.Is(err, memory.ErrBusy) || a.control.NoteCheckpoint() {
			return err
		}
	}
}

// forgetInPackage removes keys from the memory of the integration to which a service belongs.
func (l *Ledger) forgetInPackage(ctx context.Context, service string, keys []uint64) error {
	snap := l.latest()
	own, exists := odb.Find[*odb.ServiceSpec](snap, "service", service)
	if !exists {
		return nil
	}
	for _, d := range snap.List("service") {
		if other, ok := odb.Find[*odb.ServiceSpec](snap, "service", d.Name); !ok || other.Package != own.Package {
			continue
		}
		if err := l.memory.ForgetKeys(ctx, d, keys); err != nil {
			return err
		}
	}
	return nil
}
