package todo

import (
	"cmp"
	"context"
	"fmt"

	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/odb"
)

// addOutcomes adds one item for each service and connection with unknown outcomes.
func (l *listing) addOutcomes(context.Context) error {
	unknown, err := l.unknown()
	if err != nil {
		return err
	}
	for _, group := range unknown.Groups {
		l.add(todoapi.TodoItem{
			Kind:       todoapi.KindOutcome,
			Subject:    cmp.Or(group.Service, l.Cluster),
			Count:      group.Count,
			Since:      group.Since,
			Action:     todoapi.ActionSettle,
			Role:       odb.Operator,
			Service:    group.Service,
			Connection: group.Connection,
			Outcomes:   group.Oldest,
		}, group.Connection)
	}
	if unknown.More {
		return fmt.Errorf("only the oldest %d unknown outcomes are counted", outcomes.MaxLost)
	}
	return nil
}
