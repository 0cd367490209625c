package messages

import (
	"context"
	"fmt"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/messageapi"
)

// groups prints the unresolved messages grouped by cause.
func (a *app) groups(ctx context.Context, c *client.Client, q messageapi.MessageQuery) error {
	wanted := messageapi.FailureGroupQuery{Service: q.Service, Cause: q.Cause}
	q.Service, q.Cause, q.Unresolved = "", "", false
	if selects(q) || q.After != "" {
		return command.Usagef("--groups can only be combined with the filters --service and --cause")
	}
	found, err := c.Call(ctx, messageapi.ListFailureGroups, wanted)
	if err != nil {
		return fmt.Errorf("list failure groups: %w", err)
	}
	return a.Show(found.Items, func(o *screen.Screen) {
		var rows [][]screen.Cell
		rest := found.Total
		for _, g := range found.Items {
			rows, rest = append(rows, screen.Row(g.Cause, g.Count, screen.OrDash(g.Sample.Service), g.First, g.Last, groupError(g.Sample))), rest-g.Count
		}
		if len(rows) == 0 {
			o.Line("no unresolved messages")
		} else {
			o.Table([]string{"CAUSE", "MESSAGES", "SERVICE", "FIRST", "LAST", "ERROR"}, rows)
		}
		if rest > 0 {
			o.Line("%s in smaller groups; narrow the list with --service", screen.Plural(rest, "more message"))
		}
		if found.Partial {
			o.Line("the counts are incomplete because not all messages could be read in time")
		}
		lineOfMissing(o, found.Coverage)
	})
}

// groupError omits the prefix that every uncaught error has.
func groupError(sample messageapi.Message) string {
	return api.FailureCause(why(sample))
}
