package todo

import (
	"context"
	"slices"

	"signalbox.internal/node/wire/integrations"
	todowire "signalbox.internal/node/wire/todo"
	"signalbox.internal/odb"
)

// addRemovals adds one item for each integration whose run asks before it removes rows, or could not remove them.
func (l *listing) addRemovals(ctx context.Context) error {
	removals, withheld, err := l.Removals(ctx, l.permission)
	for name, removal := range removals {
		spec, deployed := odb.Find[*odb.ServiceSpec](l.Snapshot(), "service", name)
		if !deployed {
			continue
		}
		l.add(todowire.TodoItem{
			Kind:    todowire.KindRemoval,
			Subject: spec.Package,
			Count:   removal.Absent,
			Since:   removal.At,
			Action:  todowire.ActionConfirm,
			Role:    odb.Operator,
			Service: name,
			Removal: &removal,
		}, "")
	}
	for name, notice := range withheld {
		spec, deployed := odb.Find[*odb.ServiceSpec](l.Snapshot(), "service", name)
		if !deployed {
			continue
		}
		l.add(todowire.TodoItem{
			Kind:     todowire.KindNotRemoved,
			Subject:  spec.Package,
			Count:    1,
			Since:    notice.At,
			Action:   todowire.ActionReview,
			Role:     odb.Operator,
			Service:  name,
			Withheld: &notice,
		}, "")
	}
	return err
}

// withoutAskingMessages omits the failed messages that the decision on a removal resends or discards.
func withoutAskingMessages(items []todowire.TodoItem) []todowire.TodoItem {
	asks := map[string]bool{}
	for _, item := range items {
		if item.Removal != nil {
			asks[item.Service] = true
		}
	}
	return slices.DeleteFunc(items, func(item todowire.TodoItem) bool {
		return item.Failure != nil && asks[item.Service] && item.Failure.Sample.Code == integrations.CodeRemovalUnconfirmed
	})
}
