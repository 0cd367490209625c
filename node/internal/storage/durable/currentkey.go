package durable

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

// maxKeyHistory is how many encryption key IDs [smallstate.KeyHistory] retains: the cluster's current
// key, then the superseded keys, newest first. A node switches keys only if its own key is listed as
// superseded. An outdated record, as during a rotation or after a key replacement, therefore never
// makes a node switch back to an older key.
const maxKeyHistory = 400

// KeyCheckInterval is how long a node caches the check that its encryption key is current. A node can
// therefore use an old key for up to this long after [Store.Supersede].
const KeyCheckInterval = 500 * time.Millisecond

// ErrStaleKey is wrapped by the error of a write that was not attempted because the node's
// encryption key is outdated.
var ErrStaleKey = errors.New("this node missed a key rotation")

// readKeyHistory returns the IDs of the cluster's current and superseded encryption keys. Both are
// empty if none were recorded.
func (s *Store) readKeyHistory(ctx context.Context) (current string, superseded []string, err error) {
	entry, err := smallstate.KeyHistory.Read(ctx, s.cfg.Metadata)
	current, rest, _ := strings.Cut(entry.Value, " ")
	return current, strings.Fields(rest), err
}

// Supersede makes every node that encrypts with one of the keys oldIDs switch to the key currentID,
// including the nodes that are offline now. The error is Conflict if currentID itself has been
// superseded.
func (s *Store) Supersede(ctx context.Context, currentID string, oldIDs ...string) error {
	if s.cfg.Metadata == nil {
		return nil
	}
	previous, superseded, err := s.readKeyHistory(ctx)
	if err != nil {
		return err
	}
	if slices.Contains(superseded, currentID) {
		return odb.Errorf(odb.Conflict, "retire keys", "", "%w; rotate the keys first (signalbox secrets rotate)", ErrStaleKey)
	}
	ids := []string{currentID}
	for _, id := range slices.Concat(oldIDs, []string{previous}, superseded) {
		if id != "" && !slices.Contains(ids, id) && len(ids) < maxKeyHistory {
			ids = append(ids, id)
		}
	}
	return smallstate.KeyHistory.Write(ctx, s.cfg.Metadata, strings.Join(ids, " "))
}

// useCurrentKey switches to the cluster's current encryption key if this node missed a rotation. If
// it fails, the caller must not encrypt anything, because the other nodes may have deleted this node's
// old key. op names the caller's operation in errors.
func (s *Store) useCurrentKey(ctx context.Context, op string) error {
	started := time.Now()
	if last := s.keyChecked.Load(); s.cfg.Metadata == nil || last != nil && started.Sub(*last) < KeyCheckInterval {
		return nil
	}
	current, superseded, err := s.readKeyHistory(ctx)
	if err != nil {
		return err
	}
	if slices.Contains(superseded, s.cfg.Ring.Primary()) {
		if s.fetchKey(ctx, current); !s.cfg.Ring.Has(current) {
			return odb.Errorf(odb.Unavailable, op, "", "%w and cannot get the key %s; start a node that has it, or run signalbox secrets rotate", ErrStaleKey, current)
		}
		if err := s.cfg.Ring.Promote(current); err != nil {
			return odb.Errorf(odb.Unavailable, op, "", "%w", err)
		}
	}
	s.keyChecked.Store(&started)
	return nil
}
