package placement

import (
	"context"
	"encoding/json"
	"path/filepath"
	"slices"

	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/odb"
	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/replica"
)

// cachedMembers returns the member list of the node's last run, or nil if it is unreadable.
func (s *Stopped) cachedMembers() (all []odb.Member) {
	if text, err := hostfs.ReadFile(filepath.Join(s.place.Dir, datadir.Members)); err != nil || json.Unmarshal(text, &all) != nil {
		return nil
	}
	return all
}

// restoreMembers repeats the joins and removals that a damaged log has lost. Such a replica may only
// seem to be the sole one, so other members require a salvage as the last survivor.
func restoreMembers(ctx context.Context, db odb.Members, cached []odb.Member, survivor bool) error {
	current := slices.DeleteFunc(slices.Clone(cached), func(m odb.Member) bool { return !m.Removed.IsZero() })
	if len(current) > 1 && !survivor {
		return replica.ErrNotSoleMember
	}
	stored, err := db.ListMembers(ctx)
	if err != nil {
		return err
	}
	for _, m := range cached { // first, because a replacement may have the same name
		if m.Removed.IsZero() {
			continue
		}
		if err := db.RemoveMember(ctx, m.ID); err != nil && odb.KindOf(err) != odb.NotFound {
			return err
		}
	}
	for _, m := range current {
		if slices.ContainsFunc(stored, func(x odb.Member) bool { return x.ID == m.ID }) {
			continue
		}
		if err := db.EnrolMember(ctx, m); err != nil {
			return err
		}
	}
	return nil
}
