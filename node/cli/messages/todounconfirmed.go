package messages

import (
	"cmp"
	"strings"

	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/integrations"
	"signalbox.internal/node/wire/todo"
)

func unconfirmedChoices(item todo.TodoItem) []choice {
	q := item.Unconfirmed
	if q.Inputs != nil {
		return affectedInputChoices(item)
	}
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

func affectedInputChoices(item todo.TodoItem) []choice {
	q := item.Unconfirmed
	reasons := map[string]string{
		integrations.AffectedUndone:   "a version that was undone has delivered input",
		integrations.AffectedChanged:  "an earlier version has delivered the latest input",
		integrations.AffectedRestored: "the backup does not show what was delivered after it, or by which version",
	}
	choices := []choice{choose(cmp.Or(reasons[q.Reason], q.Reason) + "; these targets may have wrong values: " + strings.Join(q.Targets, ", "))}
	if q.Inputs.Omitted > 0 {
		choices = append(choices, choose("at least "+screen.Plural(q.Inputs.Omitted, "input")+" that the list omits"))
	}
	for _, in := range q.Inputs.Items {
		name := cmp.Or(in.File, screen.Pick(q.Inputs.Source == integrations.SourceJob, "run ", "message ")+in.CID)
		choices = append(choices, choose(name+", "+screen.LocalTime(in.At)+screen.Pick(in.Affected, ", delivered by the other version", "")))
	}
	dismiss := suggest("integrations accept", item.Subject, q.ID)
	action := "to deliver this input again with the current version, only to these targets, and without overwriting newer values:"
	switch {
	case q.Inputs.Manual && q.Reason == integrations.AffectedRestored:
		return append(choices, choose("if a wrong mapping was active, first deliver the current data, which all targets then receive; then dismiss the item:", dismiss))
	case q.Inputs.Manual:
		return append(choices, choose("the node cannot deliver it again; deliver this input in the listed order, which all targets then receive, and dismiss the item:", dismiss))
	case q.Inputs.Source == integrations.SourceJob:
		action = "to run the job with the current version:"
	}
	return append(choices, choose(action, suggest("integrations redeliver", item.Subject, q.ID)), choose("if the targets are correct:", dismiss))
}
