package outcomes

import (
	"context"
	"maps"
	"strings"

	"signalbox.internal/odb"
)

// NewEffect returns an effect without a record.
func (t *Tracker) NewEffect(key string) *Effect { return t.effectOf(effectPrefix+key, odb.Once{}) }

func (t *Tracker) effectOf(storedKey string, o odb.Once) *Effect {
	o.Key = storedKey
	d := effectDetailsOf(o)
	return &Effect{Progress: d.Effect, Key: strings.TrimPrefix(storedKey, effectPrefix), tracker: t, stored: o, details: d}
}

// StoredKey returns the key under which operators see the effect.
func (e *Effect) StoredKey() string { return e.stored.Key }

// LookUp returns an effect as far as this node can know it.
func (t *Tracker) LookUp(ctx context.Context, key string) *Effect {
	if !t.store.bypassODB.Load() {
		if e, err := t.Read(ctx, key); err == nil {
			return e
		}
	}
	o, _ := t.store.outbox.get(effectPrefix + key)
	return t.effectOf(effectPrefix+key, o)
}

// Read returns an effect. It fails if only the ODB can have its record, and is unavailable.
func (t *Tracker) Read(ctx context.Context, key string) (*Effect, error) {
	s := t.store
	var o odb.Once
	err := s.briefly(ctx, func(ctx context.Context) error {
		if _, err := s.isUpgraded(ctx); err != nil {
			return err
		}
		var err error
		o, err = s.read(ctx, effectPrefix+key)
		return err
	})
	if err != nil {
		return nil, err
	}
	return t.effectOf(effectPrefix+key, o), nil
}

// ReadGroup returns the effects whose keys start with a prefix, by key. Without the ODB, a retry fails, and a first
// attempt gets those that this node has.
func (t *Tracker) ReadGroup(ctx context.Context, prefix string) (map[string]*Effect, error) {
	s, found := t.store, map[string]odb.Once{}
	if t.isRetry() || !s.bypassODB.Load() {
		err := s.briefly(ctx, func(ctx context.Context) error {
			return s.scan(ctx, effectPrefix+prefix, "", func(o odb.Once) bool {
				found[o.Key] = o
				return true
			})
		})
		if err != nil && t.isRetry() {
			return nil, err
		}
	}
	maps.Copy(found, s.outbox.withPrefix(effectPrefix+prefix))
	group := make(map[string]*Effect, len(found))
	for key, o := range found {
		e := t.effectOf(key, o)
		group[e.Key] = e
	}
	return group, nil
}

// IsUpgraded reports whether this node has learned from the ODB that every member supports [Tracker.ReadGroup].
func (t *Tracker) IsUpgraded() bool { return t.store.upgraded.Load() }

// HasLocal reports whether this node has an effect with a prefix that the ODB does not have yet.
func (t *Tracker) HasLocal(prefix string) bool {
	return len(t.store.outbox.withPrefix(effectPrefix+prefix)) > 0
}

// Undecided returns the effects on a connection whose outcome is unknown, oldest first. It needs the ODB.
func (t *Tracker) Undecided(ctx context.Context, connection string) (all []*Effect, err error) {
	_, err = t.store.eachUnknown(ctx, func(_ string, o odb.Once, d *details) {
		if isEffect(o.Key) && d.Connection == connection {
			all = append(all, t.effectOf(o.Key, o))
		}
	})
	return all, err
}
