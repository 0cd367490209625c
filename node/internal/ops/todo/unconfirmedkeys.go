package todo

import (
	"context"

	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/odb"
)

// addUnconfirmedKeys adds one item for each integration whose targets may have other values than its input would give them.
func (l *listing) addUnconfirmedKeys(ctx context.Context) error {
	questions, err := l.UnconfirmedKeys(ctx)
	for name, question := range questions {
		spec, deployed := odb.Find[*odb.ServiceSpec](l.Snapshot(), "service", name)
		if !deployed {
			continue
		}
		item := todoapi.TodoItem{
			Kind:        todoapi.KindUnconfirmedKeys,
			Subject:     spec.Package,
			Count:       int64(question.Keys),
			Since:       question.Since,
			Action:      todoapi.ActionConfirm,
			Role:        odb.Operator,
			Service:     name,
			Unconfirmed: &question,
		}
		if inputs := question.Inputs; inputs != nil {
			item.Kind, item.Reason, item.Count = todoapi.KindAffectedInputs, question.Reason, int64(max(len(inputs.Items), 1))
		}
		l.add(item, "")
	}
	return err
}
