package memory

import (
	"context"
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/wire/integrationapi"
)

const (
	maxFormerFields = 8
	restoreCacheTTL = 5 * time.Second // an ODB can lose changes while the node runs
)

// Target describes what one target of an integration receives for a record.
type Target struct {
	Name       string
	Digest     string // of the settings that decide it
	Overwrites bool   // it may receive a record again without a decision
}

// basis is what the digests of a journal assume. It is stored in the head.
type basis struct {
	Targets  []string `json:"targets,omitempty"`  // their digests; none if an earlier release has written the journal
	Restored int64    `json:"restored,omitempty"` // the latest restore, in Unix milliseconds

	Fields       string   `json:"fields,omitempty"` // as in [Attempt.Fields]
	FormerFields []string `json:"former_fields,omitempty"`

	// Why and since when keys are undecided.
	Reason string    `json:"reason,omitempty"`
	Since  time.Time `json:"since,omitzero"`
}

// deployment is the present state with which a basis is compared. Without targets it is unknown, and flags no key.
type deployment struct {
	targets  []Target
	restored time.Time
}

// restoreCache saves each run the reads of the latest restore.
type restoreCache struct {
	mu       sync.Mutex
	at, read time.Time
}

// deploymentOf describes a version of an integration's package. It is unknown until the upgrade is complete, because
// the previous release cannot read flags.
func (s *Store) deploymentOf(ctx context.Context, version string) (d deployment, err error) {
	if s.cfg.Targets == nil || s.cfg.Snapshot().IsUnmigrated() {
		return d, nil
	}
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	if d.targets, err = s.cfg.Targets(ctx, version); err != nil {
		return d, err
	}
	d.restored, err = s.restoredAt(ctx)
	return d, err
}

func (s *Store) restoredAt(ctx context.Context) (time.Time, error) {
	c := &s.restore
	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Since(c.read) < restoreCacheTTL {
		return c.at, nil
	}
	at, err := s.cfg.RestoredAt(ctx)
	if err == nil {
		c.at, c.read = at, time.Now()
	}
	return at, err
}

func (t Target) flag() flags {
	if t.Overwrites {
		return due
	}
	return undecided
}

// flags returns those that apply to at least one target.
func (d deployment) flags() (f flags) {
	for _, t := range d.targets {
		f |= t.flag()
	}
	return f
}

// names returns the targets to which a flag applies.
func (d deployment) names(flag flags) (names []string) {
	for _, t := range d.targets {
		if t.flag() == flag {
			names = append(names, t.Name)
		}
	}
	return names
}

func (d deployment) digests() (digests []string) {
	for _, t := range d.targets {
		digests = append(digests, t.Digest)
	}
	return digests
}

func (d deployment) restoredMillis() int64 { return max(d.restored.UnixMilli(), 0) }

// describes reports whether a basis needs no update for a deployment.
func (b *basis) describes(d deployment) bool {
	return d.targets == nil || b.Restored == d.restoredMillis() && slices.Equal(b.Targets, d.digests())
}

// doubts returns the flags that all keys get in a deployment, and the reason.
func (b *basis) doubts(d deployment) (f flags, reason string) {
	switch {
	case b.Targets == nil:
		return 0, ""
	case b.Restored != d.restoredMillis():
		return d.flags(), integrationapi.UnconfirmedRestored
	}
	for _, t := range d.targets {
		if !slices.Contains(b.Targets, t.Digest) {
			f |= t.flag()
		}
	}
	return f, integrationapi.UnconfirmedChanged
}

// noteUndecided must precede the flags that it explains.
func (j *journal) noteUndecided(reason string, now time.Time) {
	if j.table.flags.count(undecided) == 0 {
		j.basis.Since = now.UTC()
	}
	j.basis.Reason = reason
}

// predates reports whether no key was claimed after the day of t.
func (t *table) predates(at time.Time) bool {
	for _, e := range t.entries.All() {
		if e.claimed > dayOf(at) {
			return false
		}
	}
	return true
}

// rebase flags the keys that a deployment, or a comparison of other fields, puts in doubt. One write stores the flags
// and the new basis. The journal must be loaded.
func (j *journal) rebase(ctx context.Context, w *writer, d deployment, fields string, now time.Time) error {
	b := &j.basis
	if b.describes(d) && b.Fields == fields {
		return nil
	}
	added, reason := b.doubts(d)
	// An earlier release did not note which restore it had seen.
	if b.Targets == nil && !d.restored.IsZero() && j.table.predates(d.restored) {
		added, reason = d.flags(), integrationapi.UnconfirmedRestored
	}
	if added&undecided != 0 {
		j.noteUndecided(reason, now)
	}
	if d.targets != nil {
		b.Targets, b.Restored = d.digests(), d.restoredMillis()
	}
	if b.Fields != fields {
		j.replaceFields(fields)
		added |= formerFields
	}
	if j.last() == "" { // the first claim stores the basis
		return nil
	}
	j.table.flagAll(added)
	var o operations
	o.add(opFlagAll, uint64(added))
	return j.append(ctx, w, o)
}

// replaceFields retains the former fields for as long as a digest may cover them.
func (j *journal) replaceFields(fields string) {
	b := &j.basis
	var former []string
	if j.table.flags.count(formerFields) > 0 {
		former = slices.DeleteFunc(slices.Clone(b.FormerFields), func(other string) bool { return other == fields })
	}
	if j.table.size() > 0 {
		former = append(former, b.Fields)
	}
	b.Fields, b.FormerFields = fields, former[max(len(former)-maxFormerFields, 0):]
}
