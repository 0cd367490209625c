package todo

import (
	"context"
	"slices"

	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/todoapi"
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
		l.add(todoapi.TodoItem{
			Kind:    todoapi.KindRemoval,
			Subject: spec.Package,
			Count:   removal.Absent,
			Since:   removal.At,
			Action:  todoapi.ActionConfirm,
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
		l.add(todoapi.TodoItem{
			Kind:     todoapi.KindNotRemoved,
			Subject:  spec.Package,
			Count:    1,
			Since:    notice.At,
			Action:   todoapi.ActionReview,
			Role:     odb.Operator,
			Service:  name,
			Withheld: &notice,
		}, "")
	}
	return err
}

// withoutAskingMessages omits the failed messages that the decision on a removal resends or discards.
func withoutAskingMessages(items []todoapi.TodoItem) []todoapi.TodoItem {
	asks := map[string]bool{}
	for _, item := range items {
		if item.Removal != nil {
			asks[item.Service] = true
		}
	}
	return slices.DeleteFunc(items, func(item todoapi.TodoItem) bool {
		return item.Failure != nil && asks[item.Service] && item.Failure.Sample.Code == integrationapi.CodeRemovalUnconfirmed
	})
}
