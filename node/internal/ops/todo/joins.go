package todo

import (
	"context"

	todowire "signalbox.internal/node/wire/todo"
	"signalbox.internal/odb"
)

// addJoinRequests adds one item for each undecided request, because each has its own code to compare.
func (l *listing) addJoinRequests(ctx context.Context) error {
	requests, err := l.JoinRequests(ctx)
	for _, r := range requests {
		if r.State != odb.JoinWaiting {
			continue
		}
		l.add(todowire.TodoItem{
			Kind:    todowire.KindJoinRequest,
			Subject: r.Name,
			Count:   1,
			Since:   r.Asked,
			Due:     r.Expires,
			Action:  todowire.ActionApprove,
			Role:    odb.Admin,
			Join:    &todowire.TodoJoin{ID: r.ID, Address: r.Addr, Code: r.Code},
		}, r.ID)
	}
	return err
}
