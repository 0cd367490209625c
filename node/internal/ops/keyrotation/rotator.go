// Package keyrotation re-encrypts definitions, stored messages and second factors with a new key,
// and deletes the old keys once nothing needs them. Package keysync distributes the keys.
package keyrotation

import (
	"context"
	"strings"
	"sync"
	"time"

	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/internal/storage/durable"
	"signalbox.internal/node/wire/keyapi"
)

// Rotator rotates and deletes keys on behalf of the callers of admin operations. A node has one.
type Rotator struct {
	Changes  *changeset.Writer
	Keys     Keys
	Messages Messages
	Factors  Factors
	Failures Failures

	mu sync.Mutex // allows one rotation or deletion at a time
}

// Keys are the keys that encrypt secrets; *keysync.Secrets implements it.
type Keys interface {
	// IDs returns the IDs of the keys, oldest first.
	IDs() []string
	// Primary returns the ID of the key that encrypts new values.
	Primary() string
	// Rotate generates a new primary key. The old keys remain for decryption.
	Rotate() (string, error)
	// Forget permanently deletes keys other than the primary.
	Forget(ids ...string) error
}

// Messages are the queued messages, dead letters and cursors in the ODB; see [durable.Store].
type Messages interface {
	Reencrypt(ctx context.Context, duration time.Duration) (durable.Reencryption, error)
	KeyUsage(ctx context.Context) (byKey map[string]int, unreadable int, err error)
	Supersede(ctx context.Context, current string, old ...string) error
}

// Failures are the failed messages in the nodes' message logs; *messagelog.Log implements it.
type Failures interface {
	// ReencryptFailures encrypts them with the primary key. It fails if a responding node cannot do that.
	ReencryptFailures(ctx context.Context, primary string) error
}

// Factors are the second factors of accounts; *access.Manager implements it.
type Factors interface {
	// ReencryptFactors encrypts them with the primary key, and adds the unreadable ones to r.
	ReencryptFactors(ctx context.Context, r *keyapi.Rotation) error
	// CheckFactorKeys returns a conflict if one of them needs an old key.
	CheckFactorKeys(ctx context.Context) error
}

// InProgress reports whether a rotation has started and not finished. It returns false if the ODB is unavailable.
func (k *Rotator) InProgress(ctx context.Context) bool {
	mark, err := smallstate.KeyRotation.Read(ctx, k.Changes.Env.Store)
	return err == nil && strings.HasPrefix(mark.Value, rotationBegun)
}
