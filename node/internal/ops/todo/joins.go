package todo

import (
	"context"

	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/odb"
)

// addJoinRequests adds one item for each undecided request, because each has its own code to compare.
func (l *listing) addJoinRequests(ctx context.Context) error {
	requests, err := l.JoinRequests(ctx)
	for _, r := range requests {
		if r.State != odb.JoinWaiting {
			continue
		}
		l.add(todoapi.TodoItem{
			Kind:    todoapi.KindJoinRequest,
			Subject: r.Name,
			Count:   1,
			Since:   r.Asked,
			Due:     r.Expires,
			Action:  todoapi.ActionApprove,
			Role:    odb.Admin,
			Join:    &todoapi.TodoJoin{ID: r.ID, Address: r.Addr, Code: r.Code},
		}, r.ID)
	}
	return err
}
