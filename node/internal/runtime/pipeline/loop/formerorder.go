package loop

import (
	"slices"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/catalog"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/store"
)

// Earlier releases wrote the tables of a connection together, and the files of the whole run last. A run that began
// like that must finish like that, because its files have no marks per record, and would be delivered again.

var markedEarly = reject.Reason{
	Code: "marked_early", Kind: reject.Unrecoverable,
	Text: "an earlier release wrote rows of this run to {table} before it delivered them to {targets}, and the query no longer returns them; " +
		"all other rows were delivered; check which rows did not arrive, reset their mark, and discard this run's unresolved message",
}

// groupedPhase moves each table to the first one of its connection, and the files of the whole run to the end.
func groupedPhase(outlets []*outlet) (p phase) {
	for _, o := range outlets {
		shared := slices.IndexFunc(p.stages, func(stage []*outlet) bool { return shareTransaction(stage[0], o) })
		switch {
		case o.Writer.Run != nil:
			p.files = append(p.files, o)
		case shared >= 0:
			p.stages[shared] = append(p.stages[shared], o)
		default:
			p.stages = append(p.stages, []*outlet{o})
		}
	}
	return p
}

// hasFormerOrder reports whether a run has that order. During an upgrade, a member of the previous release may
// continue it.
func hasFormerOrder(in *pipeline.Integration, begun *store.Begun) bool {
	if begun.Targets == nil && !begun.Upgrading {
		return false
	}
	wasAlwaysListed := in.Listed || in.AnyTarget(func(t *pipeline.Target) bool { return t.Response != nil || in.MayMark(t, nil) })
	if wasAlwaysListed {
		return false
	}
	return begun.Upgrading && in.SDKLevel != pipeline.SDKLevel || beganGrouped(in.Targets, begun.Targets)
}

// beganGrouped uses that in the listed order, a file that another target follows has parts from the start of its run.
func beganGrouped(targets []pipeline.Target, stored []*store.Identity) bool {
	followsPartless := false
	for _, t := range targets {
		i := slices.IndexFunc(stored, func(identity *store.Identity) bool { return identity.Name == t.Name })
		switch {
		case i < 0:
		case followsPartless:
			return true
		case t.Writer.Run != nil:
			followsPartless = stored[i].State == nil || stored[i].State.Parts == nil
		}
	}
	return false
}

// earlyMarks are the tables with which an earlier release may have marked the query's rows before it delivered them.
type earlyMarks []*outlet

func findEarlyMarks(files fileContext, in *pipeline.Integration, outlets []*outlet) (earlyMarks, error) {
	order := groupedPhase(outlets).targets()
	tables := filtered(outlets, func(o *outlet) bool { return in.MayMark(o.Target, nil) })
	for _, table := range tables {
		if !table.identity.Used || table.identity.State != nil && table.identity.State.Ordered {
			continue
		}
		affects, err := catalog.AffectsQuery(files.run, in, table.Target)
		if err != nil {
			return nil, err
		}
		if !affects {
			continue
		}
		overtaken, err := mayLackRows(files, in, order[slices.Index(order, table):])
		if err != nil {
			return nil, err
		}
		table.state().Ordered, table.state().Overtaken = true, overtaken
	}
	return tables, nil
}

// mayLackRows returns the names of those targets that may not have received the marked rows.
func mayLackRows(files fileContext, in *pipeline.Integration, outlets []*outlet) ([]string, error) {
	names := []string{}
	for _, o := range outlets {
		hasRows := in.MayMark(o.Target, nil)
		if o.Writer.Run != nil {
			var err error
			if hasRows, err = files.hasJobFile(o); err != nil {
				return nil, err
			}
		}
		if !hasRows {
			names = append(names, o.Name)
		}
	}
	return names, nil
}

// observe notes that nothing is lost if the query still returns the rows that a table has received.
func (e earlyMarks) observe(items []*pipeline.Item) {
	for _, table := range e {
		state := table.identity.State
		if state != nil && state.Overtaken != nil && slices.ContainsFunc(items, func(item *pipeline.Item) bool { return item.IsDelivered(table.Name) }) {
			state.Overtaken = nil
		}
	}
}

// requireNone fails if rows were marked that no attempt can read again.
func (e earlyMarks) requireNone() error {
	for _, table := range e {
		if state := table.identity.State; state != nil && len(state.Overtaken) > 0 {
			return markedEarly.New("table", table.Name, "targets", strings.Join(state.Overtaken, ", "))
		}
	}
	return nil
}
