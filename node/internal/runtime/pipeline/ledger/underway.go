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

type sendingArgs struct {
	Claims []int `json:"claims"`
}

// sending implements integration.sending. The SDK's ledger.ts documents this file's operations.
func sending(_ context.Context, a *attempt, in sendingArgs) (any, error) {
	if a.turn == nil || a.turn.tenure.check() != nil { // the write will not start
		return "", nil
	}
	a.underWay = a.memory.KeysOf(in.Claims)
	if len(a.underWay) != 1 {
		return "", nil
	}
	return strconv.FormatUint(a.underWay[0], 16), nil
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

type forgetQueuedArgs struct {
	Key string `json:"key"`
}

// forgetQueued implements integration.forgetQueued. It waits for the run that uses the memory.
func (l *Ledger) forgetQueued(ctx context.Context, a *attempt, in forgetQueuedArgs) (any, error) {
	key, err := strconv.ParseUint(in.Key, 16, 64)
	if err != nil {
		return nil, nil //nolint:nilerr // a correction has changed it
	}
	for {
		err := l.forgetInPackage(ctx, a.call.Service, []uint64{key})
		if !errors.Is(err, memory.ErrBusy) || a.control.NoteCheckpoint() {
			return nil, err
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
