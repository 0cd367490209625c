package messages

import (
	"cmp"
	"strings"

	"signalbox.internal/node/wire/integrations"
	"signalbox.internal/node/wire/todo"
)

func unconfirmedChoices(item todo.TodoItem) []choice {
	q := item.Unconfirmed
	reasons := map[string]string{
		integrations.UnconfirmedChanged:  "what its targets receive has changed",
		integrations.UnconfirmedRestored: "its remembered keys were restored from an earlier state",
		integrations.UnconfirmedResent:   "a resend has overwritten newer values",
	}
	return []choice{
		choose(cmp.Or(reasons[q.Reason], q.Reason) + "; until you decide, these targets get only changed records: " + strings.Join(q.Targets, ", ")),
		choose("to deliver the next record of each key, even if it is unchanged:", suggest("integrations redeliver", item.Subject, q.ID)),
		choose("if the targets need no unchanged records:", suggest("integrations accept", item.Subject, q.ID)),
	}
}
