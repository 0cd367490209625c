package inventory

import (
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/odb"
)

// Triggers returns its channels and jobs.
func (in *Integration) Triggers() (defs []odb.Definition) {
	for _, d := range in.Channels {
		defs = append(defs, d.Definition)
	}
	for _, d := range in.Jobs {
		defs = append(defs, d.Definition)
	}
	return defs
}

// Polled returns its enabled channels that check their source at an interval.
func (in *Integration) Polled() []odb.Named[*odb.ChannelSpec] {
	return slices.DeleteFunc(slices.Clone(in.Channels), func(d odb.Named[*odb.ChannelSpec]) bool {
		return !d.S.Enabled || !slices.Contains([]string{"file", "sql", "imap"}, d.S.Transport)
	})
}

// Connections returns the outgoing connections that its model reads or writes, without the channel's.
func (p Package) Connections() (names []string) {
	reads := []*model.Lookup{{Query: p.Model.Source.Query, Request: p.Model.Source.Request}}
	for _, step := range p.Model.Steps {
		reads = append(reads, step.Lookup)
	}
	for _, read := range reads {
		switch {
		case read == nil:
		case read.Table != nil:
			names = append(names, read.Table.Connection)
		case read.Query != nil:
			names = append(names, read.Query.Connection)
		case read.Request != nil:
			names = append(names, read.Request.Connection)
		case read.File != nil:
			names = append(names, read.File.Connection)
		}
	}
	for _, target := range p.Model.Targets {
		names = append(names, target.Connection)
	}
	return names
}

// Parts returns what deleting the integration deletes, referrers first, and what it uses but
// spares. A connection or credential is deleted only if it is named NAME.SUFFIX, no remaining
// definition refers to it, and it is not among the names that other code uses.
func (in *Integration) Parts(snap *odb.Snapshot, usedByOthers []string) (deleted, spared []odb.Definition) {
	deleted = in.Triggers()
	for _, d := range in.Queues {
		deleted = append(deleted, d.Definition)
	}
	for _, s := range in.Services {
		deleted = append(deleted, s.Definition)
	}
	remains := func(d odb.Definition) bool {
		return !slices.ContainsFunc(deleted, func(other odb.Definition) bool { return other.ID == d.ID })
	}
	for _, kind := range []string{"outgoing", "security"} {
		names := referredNames(snap, deleted, kind)
		if kind == "outgoing" {
			names = append(names, in.Connections()...)
		}
		slices.Sort(names)
		for _, name := range slices.Compact(names) {
			d, exists := snap.Get(kind, name)
			shared := slices.Contains(usedByOthers, name) || slices.ContainsFunc(snap.Referrers(kind, name), remains)
			switch {
			case !exists:
			case shared || !strings.HasPrefix(name, in.Name+"."):
				spared = append(spared, d)
			default:
				deleted = append(deleted, d)
			}
		}
	}
	return deleted, spared
}

func referredNames(snap *odb.Snapshot, from []odb.Definition, kind string) (names []string) {
	for _, d := range from {
		spec, ok := odb.Find[odb.Spec](snap, d.Kind, d.Name)
		if !ok {
			continue
		}
		for _, ref := range odb.Refs(spec) {
			if ref.Kind == kind {
				names = append(names, ref.Name)
			}
		}
	}
	return names
}
