package keyrotation

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/internal/storage/durable"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/odb/backoff"
)

// reencryptFor is how long one request of a rotation re-encrypts stored messages.
const reencryptFor = 10 * time.Second

// finishRotation continues a rotation whose definitions are done with the stored messages and second factors.
func (k *Rotator) finishRotation(ctx context.Context, r keyapi.Rotation) (keyapi.Rotation, error) {
	progress, err := k.Messages.Reencrypt(ctx, reencryptFor)
	r.Messages = progress.Values
	if err != nil || !progress.Finished {
		return r, err
	}
	if progress.Unreadable > 0 {
		r.Failed = append(r.Failed, keyapi.UnsealProblem{Kind: "odb", Name: "messages", Reason: fmt.Sprintf(
			"%d stored values cannot be decrypted; start a node that has their key, or delete them (signalbox topics purge CHANNEL --unreadable, and discard such dead letters); decide such unknown outcomes", progress.Unreadable)})
	}
	if err := k.Factors.ReencryptFactors(ctx, &r); err != nil {
		return r, err
	}
	r.Finished = true
	return r, smallstate.KeyRotation.Write(ctx, k.Changes.Env.Store, rotationDone+r.Key)
}

// checkMessageKeys returns a conflict if deleting all keys but the primary would lose messages.
// It first waits until no node uses the old keys for new messages.
func (k *Rotator) checkMessageKeys(ctx context.Context, primary string, old []string) error {
	if err := k.Messages.Supersede(ctx, primary, old...); err != nil {
		return err
	}
	if !backoff.Sleep(ctx, 2*durable.KeyCheckInterval) {
		return ctx.Err()
	}
	byKey, _, err := k.Messages.KeyUsage(ctx)
	delete(byKey, primary)
	if stale := slices.Sorted(maps.Keys(byKey)); err == nil && len(stale) > 0 {
		return endpoint.Reject(http.StatusConflict, api.CodeConflict,
			"messages, dead letters or cursors are still encrypted with key %s; rotate the keys first (signalbox secrets rotate)", stale[0])
	}
	return err
}
