package adoption

import (
	"context"
	"log/slog"
	"slices"
	"strconv"

	"signalbox.internal/odb"
)

// Store is the part of the ODB that a [Manager] uses.
type Store interface {
	odb.Marks
	odb.Leases
	// Load returns the newest configuration.
	Load(ctx context.Context) (*odb.Snapshot, error)
	// Revision returns the number of the newest revision.
	Revision(ctx context.Context) (int64, error)
	// Apply commits a change set.
	Apply(ctx context.Context, set odb.ChangeSet) (odb.Revision, error)
	// ListMembers returns the nodes of the cluster, including removed ones.
	ListMembers(ctx context.Context) ([]odb.Member, error)
}

// Manager migrates a cluster's definitions, and answers questions about their pins and rules. All
// fields are required.
type Manager struct {
	Node    string // its name
	Store   Store
	Cursors odb.Cursors // must encrypt its values
	// Upgraded returns an Invalid error until every member runs this release.
	Upgraded func(context.Context) error
	// Running returns the node's active configuration.
	Running func() *odb.Snapshot
	// Integrations returns the settings of integrations, without those for which isKept is true.
	Integrations func(ctx context.Context, snap *odb.Snapshot, isKept func(Setting) bool) ([]Setting, error)
	// Announce notifies all nodes of a revision.
	Announce func(revision int64)
	Log      *slog.Logger
}

func (m *Manager) configurationOf(ctx context.Context, snap *odb.Snapshot) (configuration, error) {
	members, err := m.Store.ListMembers(ctx)
	members = slices.DeleteFunc(members, func(n odb.Member) bool { return !n.Removed.IsZero() })
	return configuration{snap: snap, clustered: len(members) > 1}, err
}

// Check returns an Invalid error if a definition that changes write would break a rule.
func (m *Manager) Check(ctx context.Context, snap *odb.Snapshot, changes []odb.Change) error {
	if len(brokenBy(changes, configuration{snap: snap, clustered: true})) == 0 {
		return nil // most changes need not read the members
	}
	in, err := m.configurationOf(ctx, snap)
	if err != nil {
		return err
	}
	var faults odb.Faults
	for _, s := range brokenBy(changes, in) {
		if !isPinnedLater(s, m.Running()) {
			faults = append(faults, s.fault())
		}
	}
	return faults.Err("check definitions", "")
}

// Storable returns changes in the form that every member stores and runs alike.
func (m *Manager) Storable(ctx context.Context, changes []odb.Change) ([]odb.Change, error) {
	if !m.Running().IsUnmigrated() {
		return changes, nil
	}
	if err := m.Upgraded(ctx); odb.KindOf(err) != odb.Invalid {
		return changes, err
	}
	snap, err := m.Store.Load(ctx)
	if snap == nil {
		return nil, err
	}
	return ForPreviousRelease(snap, changes), nil
}

// Undecided returns the pins and integrations that no user has decided to keep, and the definitions that break a rule.
func (m *Manager) Undecided(ctx context.Context, snap *odb.Snapshot) ([]Setting, error) {
	in, err := m.configurationOf(ctx, snap)
	if err != nil {
		return nil, err
	}
	listed, err := m.decidablePins(ctx)
	if err != nil {
		return nil, err
	}
	var all []Setting
	for d := range snap.All() {
		for _, p := range pins {
			if len(listed) > 0 && p.isIn(d) && listed[keyOf(d, p.code)] == undecided {
				all = append(all, Setting{Definition: d, Code: p.code, Field: p.field, Reason: p.reason, Safe: p.safe, Pinned: true})
			}
		}
	}
	all = append(all, brokenRules(in)...)
	if listed == nil { // until the migration, integrations run as before
		return all, nil
	}
	ofIntegrations, err := m.Integrations(ctx, snap, func(s Setting) bool { return listed[keyOf(s.Definition, s.Code)] == kept })
	return append(all, ofIntegrations...), err
}

// RetainPins adds to documents the pins of snap whose fields they omit. It also repeats its rewrites
// and its choices of a disk buffer, so that a file of an earlier release still changes nothing.
func (m *Manager) RetainPins(ctx context.Context, snap *odb.Snapshot, docs []odb.Document) error {
	var listed map[string]string
	for i, doc := range docs {
		current, _ := snap.Get(doc.Kind, odb.CleanName(doc.Name))
		if has(current.Spec, bufferField, onDisk) && lacksBufferChoice(doc.Spec) { // it means the same as the default
			docs[i].Spec = with(doc.Spec, bufferField, onDisk)
		}
		if withNames := weekdaysByName(doc.Kind, doc.Spec); withNames != "" && withNames == text(current.Spec, "cron") {
			docs[i].Spec = with(doc.Spec, "cron", strconv.Quote(withNames))
		}
		for _, p := range pins {
			if !p.isIn(current) || !p.applies(doc.Spec) || !omits(doc.Spec, p.field) {
				continue
			}
			if listed == nil {
				var err error
				if listed, err = m.readList(ctx); err != nil {
					return err
				}
			}
			if listed[keyOf(current, p.code)] != "" {
				docs[i].Spec = with(docs[i].Spec, p.field, p.former)
			}
		}
	}
	return nil
}
