package durable

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"signalbox.internal/odb"
)

// keysMark lists key IDs: the cluster's current key, then those that it superseded, newest first.
// A node changes its key only if its own is among the latter, so an outdated mark, as during a
// rotation or after a key replacement, never reverts a newer key.
const (
	keysMark    = "superseded_keys"
	maxKeysMark = 400 // IDs
)

// KeyCheckInterval is how long a node can still encrypt with a key after [Store.Supersede].
const KeyCheckInterval = 500 * time.Millisecond

// ErrStaleKey is in the error of a write that was not attempted, because the node's key is outdated.
var ErrStaleKey = errors.New("this node missed a key rotation")

func (s *Store) readKeys(ctx context.Context) (current string, superseded []string, err error) {
	mark, err := s.cfg.Marks.Mark(ctx, keysMark)
	if odb.KindOf(err) == odb.NotFound {
		return "", nil, nil
	}
	current, rest, _ := strings.Cut(mark.Value, " ")
	return current, strings.Fields(rest), err
}

// Supersede makes every node that encrypts with one of the old keys switch to current, including
// the nodes that are offline now. The error is Conflict if current itself has been superseded.
func (s *Store) Supersede(ctx context.Context, current string, old ...string) error {
	if s.cfg.Marks == nil {
		return nil
	}
	previous, superseded, err := s.readKeys(ctx)
	if err != nil {
		return err
	}
	if slices.Contains(superseded, current) {
		return odb.Errorf(odb.Conflict, "retire keys", "", "%w; rotate the keys first (signalbox secrets rotate)", ErrStaleKey)
	}
	ids := []string{current}
	for _, id := range slices.Concat(old, []string{previous}, superseded) {
		if id != "" && !slices.Contains(ids, id) && len(ids) < maxKeysMark {
			ids = append(ids, id)
		}
	}
	return s.cfg.Marks.SetMark(ctx, keysMark, strings.Join(ids, " "))
}

// useCurrentKey adopts the cluster's key if this node missed a rotation. The other nodes may have
// deleted its old key, so nothing may be encrypted after an error.
func (s *Store) useCurrentKey(ctx context.Context, op string) error {
	started := time.Now()
	if last := s.keyChecked.Load(); s.cfg.Marks == nil || last != nil && started.Sub(*last) < KeyCheckInterval {
		return nil
	}
	current, superseded, err := s.readKeys(ctx)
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
