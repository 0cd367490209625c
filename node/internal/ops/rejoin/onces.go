package rejoin

import (
	"context"
	"fmt"
	"strings"
	"time"

	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/odb"
)

const oncePage = 100 // each result can have 1 MiB

// mergeOnces merges the records of ctx.once, device writes and webhook deliveries.
func (m *merger) mergeOnces(ctx context.Context) error {
	for after := ""; ; {
		page, err := m.old.ListOnces(ctx, odb.OnceQuery{After: after, Limit: oncePage})
		if err != nil || len(page) == 0 {
			return err
		}
		var steps []step
		for _, o := range page {
			after = o.Key
			if expired(o) {
				continue
			}
			if o.State == odb.OnceBegun { // its call can no longer report to that ODB
				o.State = odb.OnceLost
			}
			if o.Begun.Before(m.forkedAt) { // most records are common, and need no step
				current, err := m.currentOnce(ctx, o.Key)
				if err != nil {
					return err
				}
				if store, _ := compareOnces(o, current, m.forkedAt); !store {
					continue
				}
			}
			key := fmt.Sprintf("once %q %q %s", o.Key, o.Holder, o.State)
			steps = append(steps, step{key, func(ctx context.Context, _ odb.Lease) (counts, error) { return m.mergeOnce(ctx, o) }})
		}
		if len(steps) == 0 {
			continue
		}
		if err := m.runOnce(ctx, steps); err != nil {
			return err
		}
	}
}

func expired(o odb.Once) bool { return o.State == odb.OnceDone && o.Left == 0 }

// currentOnce returns the zero value if the key has no record.
func (m *merger) currentOnce(ctx context.Context, key string) (odb.Once, error) {
	found, err := m.Store.ListOnces(ctx, odb.OnceQuery{Key: key})
	if len(found) == 0 {
		return odb.Once{}, err
	}
	return found[0], err
}

// compareOnces reports whether old replaces current, and whether both sides have run the operation.
func compareOnces(old, current odb.Once, forkedAt time.Time) (store, twice bool) {
	common := old.Begun.Before(forkedAt)
	switch {
	case current.State == "" || expired(current): // a common record was released here
		return !common, false
	case current.Holder == old.Holder || current.Begun.Equal(old.Begun): // the same attempt
		return old.State == odb.OnceDone && current.State != odb.OnceDone, false
	case common:
		return false, false
	case current.Begun.Before(forkedAt): // only the other side has made a further attempt
		return true, false
	}
	// An unknown device write still needs a decision, because a message waits for it.
	return old.State == odb.OnceDone && current.State == odb.OnceLost && !strings.HasPrefix(old.Key, outcomes.ReservedPrefix), true
}

func (m *merger) mergeOnce(ctx context.Context, o odb.Once) (counts, error) {
	current, err := m.currentOnce(ctx, o.Key)
	if err != nil {
		return nil, err
	}
	out := counts{}
	store, twice := compareOnces(o, current, m.forkedAt)
	if twice {
		out[repeatedKeys] = 1
		err = m.audit(ctx, "once/"+o.Key, "", fmt.Sprintf("ran on both sides, on the separated nodes at %s; check the remote system", o.Begun.UTC().Format(time.RFC3339)))
	}
	if store && err == nil {
		out[mergedKeys] = 1
		if o, err = m.Encrypted(ctx, o); err != nil {
			return nil, err
		}
		change := odb.OnceChange{To: o, Holders: []string{o.Holder, current.Holder}}
		if current.State != "" {
			change.From = &current
		}
		err = m.Store.ChangeOnces(ctx, []odb.OnceChange{change})
	}
	return out, err
}
