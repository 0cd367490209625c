package todo

import (
	"context"

	todowire "signalbox.internal/node/wire/todo"
	"signalbox.internal/odb"
)

// addUnconfirmedKeys adds one item for each integration that skips records which its targets may not have.
func (l *listing) addUnconfirmedKeys(ctx context.Context) error {
	questions, err := l.UnconfirmedKeys(ctx)
	for name, question := range questions {
		spec, deployed := odb.Find[*odb.ServiceSpec](l.Snapshot(), "service", name)
		if !deployed {
			continue
		}
		l.add(todowire.TodoItem{
			Kind:        todowire.KindUnconfirmedKeys,
			Subject:     spec.Package,
			Count:       int64(question.Keys),
			Since:       question.Since,
			Action:      todowire.ActionConfirm,
			Role:        odb.Operator,
			Service:     name,
			Unconfirmed: &question,
		}, "")
	}
	return err
}
