package messages

import (
	"fmt"

	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/todoapi"
)

func positionChoices(item todoapi.TodoItem) []choice {
	p := item.Position
	resume := suggest("consumers resume", item.Subject, p.ID)
	fall := screen.Pick(p.FellTo == "", "was empty", "fell back to position "+p.FellTo)
	choices := []choice{
		choose(fmt.Sprintf("the channel had read up to position %s; the table %s then %s, and has new rows behind that position", p.Saved, p.Table, fall)),
		choose("if all its rows are new, deliver them:", resume.with("--from", "start")),
		choose("if the rows up to "+p.Saved+" were already delivered, skip them:", resume.with("--from", "saved")),
	}
	if p.FellTo != "" {
		choices = append(choices, choose("to deliver only the rows after "+p.FellTo+", set the channel's sql.start to after, and sql.start_after to that position"))
	}
	return choices
}
