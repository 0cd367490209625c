package messages

import (
	"fmt"
	"strconv"

	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/pauseapi"
	"signalbox.internal/node/wire/todoapi"
)

func orphanChoices(item todoapi.TodoItem) []choice {
	s := item.Backlog
	choices := []choice{choose("give them to a CHANNEL whose service accepts them:", suggest("topics move", s.ID, "CHANNEL"))}
	if s.DeletedIn > 0 {
		choices = append(choices, choose("or undo the change that deleted their channel:", suggest("revert", strconv.FormatInt(s.DeletedIn, 10))))
	}
	return append(choices, choose("or discard them:", suggest("topics purge", s.ID).with("--orphaned", "--yes")))
}

func restoredChoices(item todoapi.TodoItem) []choice {
	period := fmt.Sprintf("between %s and %s", screen.LocalTime(item.Lost.From), screen.LocalTime(item.Lost.To))
	if item.Lost.From.IsZero() {
		period = "before " + screen.LocalTime(item.Lost.To)
	}
	decide := func(decision string) suggestion { return suggest("restored "+decision, item.Subject) }
	if item.Kind == todoapi.KindRequestIDs {
		return []choice{
			choose("the request IDs of tool calls " + period + " are unknown, so a repeated call acts again"),
			choose("once no agent will repeat those calls:", decide(pauseapi.Dismiss)),
		}
	}
	if item.Reason == todoapi.PausedSource {
		return []choice{
			choose("its position was restored, so it would process again what was completed " + period),
			choose("with the step changed, its next input delivers again each record that has changed in that time"),
			choose("once that input is removed or skipped, or if a repetition is harmless (--all instead of the name decides for all backlogs and sources):", decide(pauseapi.Deliver)),
		}
	}
	return []choice{
		choose("they were restored from an earlier state; check whether they were delivered " + period),
		choose("if they were, or the receiver has newer values (this retains later messages):", decide(pauseapi.Discard)),
		choose("if not, or a repetition is harmless:", decide(pauseapi.Deliver)),
	}
}
