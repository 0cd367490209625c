package messages

import (
	"strings"

	"signalbox.internal/node/wire/todoapi"
)

func missingResultChoices(item todoapi.TodoItem) []choice {
	settle := choose("its outcome was settled without the result that the service needs; supply that as JSON:")
	for _, r := range item.Outcomes {
		settle.commands = append(settle.commands, suggest("once settle", r.Key).with("--version", r.Version, "--force", "--result", "RESULT"))
	}
	return []choice{settle, choose("or discard them:", suggest("messages discard").with("--cause", item.Failure.Cause).limitedTo(item))}
}

func reasonWithKeys(r todoapi.TodoRecord) string {
	if len(r.Keys) == 0 {
		return r.Reason
	}
	return r.Reason + " (" + strings.Join(keyWords(r.Keys), ", ") + ")"
}
