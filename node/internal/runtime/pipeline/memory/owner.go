package memory

import (
	"context"
	"encoding/json"
	"slices"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

// owner identifies an integration by the IDs of its definitions.
type owner struct {
	Service  string   `json:"service"`
	Triggers []string `json:"triggers,omitempty"` // the channels and jobs that call it
	Revision int64    `json:"revision"`           // in which they existed
}

func ownerOf(snap *odb.Snapshot, service odb.Definition) owner {
	o := owner{Service: service.ID, Revision: snap.Revision()}
	for _, d := range odb.Each[*odb.ChannelSpec](snap) {
		if slices.Contains(d.S.Services(), service.Name) {
			o.Triggers = append(o.Triggers, d.ID)
		}
	}
	for _, d := range odb.Each[*odb.JobSpec](snap) {
		if d.S.Service == service.Name {
			o.Triggers = append(o.Triggers, d.ID)
		}
	}
	return o
}

// areGone reports whether a configuration shows that all of these definitions of the owner were deleted.
func (o owner) areGone(snap *odb.Snapshot, ids ...string) bool {
	for d := range snap.All() {
		if slices.Contains(ids, d.ID) {
			return false
		}
	}
	return snap.Revision() >= o.Revision
}

func (o owner) sharesTrigger(other owner) bool {
	return slices.ContainsFunc(o.Triggers, func(id string) bool { return slices.Contains(other.Triggers, id) })
}

// readHead returns the zero value if the journal is empty.
func (s *Store) readHead(ctx context.Context, id string) (h head, err error) {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	page, err := smallstate.IntegrationMemory.For(id).Page(ctx, s.cfg.Cursors, "y", 1)
	if err == nil && len(page) > 0 && json.Unmarshal(page[0].Value, &h) != nil {
		err = errDamaged
	}
	return h, err
}

// predecessor returns the head of the journal that an integration had under a former name, or the zero value.
// Renaming replaces the service, but retains the channel or job.
func (s *Store) predecessor(ctx context.Context, o owner) (head, error) {
	ids, err := smallstate.IntegrationMemory.Suffixes(ctx, s.cfg.Cursors)
	if err != nil {
		return head{}, err
	}
	snap := s.cfg.Snapshot()
	for _, id := range ids {
		if !o.areGone(snap, id) {
			continue
		}
		h, err := s.readHead(ctx, id)
		if err != nil {
			continue // another integration's damage must not stop this one
		}
		if h.areGone(snap, id) && h.sharesTrigger(o) {
			return h, nil
		}
	}
	return head{}, nil
}

// load brings the copy of a locked journal up to date. An empty one takes over its predecessor. The caller holds j.mu.
func (s *Store) load(ctx context.Context, j *journal, w *writer) error {
	if err := j.catchUp(ctx); err != nil || j.last() != "" {
		return err
	}
	h, err := s.predecessor(ctx, w.owner)
	if err != nil || h.Service == "" {
		return err
	}
	former := s.newJournal(h.Service)
	if err := former.catchUp(ctx); err != nil {
		return err
	}
	j.table, j.basis = former.table, former.basis
	if err := j.appendTable(ctx, w); err != nil {
		return err
	}
	return former.cursor.Delete(ctx, s.cfg.Cursors)
}
