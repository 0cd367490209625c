// Package messages has the commands that show what came through the cluster, open one message
// as a tree of all that was done for it, and resend or discard messages.
package messages

import (
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/api"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/messageapi"
)

// app is what all commands share; the methods are those of this room.
type app struct{ *command.App }

// Commands returns the commands for messages, in the order of the help.
func Commands(shared *command.App) []*cobra.Command {
	a := &app{shared}
	return []*cobra.Command{newTodo(a), newMessages(a), newSend(a), newTools(a), newTrace(a), newFiles(a), newTopics(a), newOnce(a), newWorkflows(a), newWorkflow(a)}
}

// lineOfMissing names the nodes that did not answer, and the logs that are gone.
func lineOfMissing(o *screen.Screen, c api.Coverage) {
	for _, g := range c.Gone {
		o.Line("not searched: %s", screen.Clean(g.Describe(screen.LocalTime)))
	}
	if len(c.Missing) > 0 {
		o.Line("results are incomplete: no response from %s", screen.Clean(strings.Join(c.Missing, ", ")))
	}
}

func outcomeStyle(outcome string) screen.Style {
	switch outcome {
	case messageapi.OutcomeDone, messageapi.ResolvedByDiscard:
		return screen.Green
	case messageapi.OutcomeFailed:
		return screen.Red
	}
	return screen.Yellow
}
