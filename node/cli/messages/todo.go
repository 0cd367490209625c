package messages

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/todoapi"
)

func newTodo(a *app) *cobra.Command {
	withContent := false
	cmd := &cobra.Command{
		Use: "todo", Short: "List what waits for a person, with the commands that complete it",
		Long: `Lists approvals, unknown outcomes, interrupted job runs, parked and failed runs,
failed messages, orphaned and restored backlogs, rejected records, changed
inputs, pauses and join requests.
Equal items are one entry with a count. Stopped queues come first, then the
items with a deadline, then the oldest.

Each entry has the commands that complete it. Choose the one that applies, and
replace its words in capitals. A viewer sees only the counts. A command skips
what has changed since the list, and exits with 4 if another operator was first.

If a node or the database is unavailable, the command lists what it can read
and exits with 1.`,
		Example: `  signalbox todo
  signalbox todo --content
  signalbox todo -o json | jq '.items | length'`,
		Args: command.Args(0, 0, ""),
	}
	cmd.RunE = a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
		op := todoapi.ListTodo
		if withContent {
			op = todoapi.ListTodoWithContent
		}
		list, err := c.Call(ctx, op, wire.None{})
		if err != nil {
			return fmt.Errorf("read the to-do list: %w", err)
		}
		view := todoView{target: a.targetFlags(cmd), withContent: withContent, now: time.Now()}
		if err := a.Show(list, func(o *screen.Screen) { view.show(o, list) }); err != nil {
			return err
		}
		if len(list.Incomplete) > 0 {
			return command.Failf(command.ExitFailed, "the list is incomplete").Trying("signalbox status")
		}
		return nil
	})
	cmd.Flags().BoolVar(&withContent, "content", false, "also show the questions of approvals and the values of device writes; the audit log records this")
	return cmd
}

// targetFlags returns the flags with which cmd has selected its cluster. It omits the token, which is a secret.
func (a *app) targetFlags(cmd *cobra.Command) (words []string) {
	values := map[string]string{"dir": a.Flags.Dir, "url": strings.Join(a.Flags.URLs, ","), "ca": a.Flags.CA}
	for _, name := range []string{"dir", "url", "ca"} {
		if cmd.Flags().Changed(name) {
			words = append(words, "--"+name, values[name])
		}
	}
	return words
}

// todoView prints the list.
type todoView struct {
	target      []string // added to each command
	withContent bool
	now         time.Time
}

func (v todoView) show(o *screen.Screen, list todoapi.TodoList) {
	for _, item := range list.Items {
		o.Line("%s", o.Paint(screen.Bold, screen.CleanLine(v.heading(item))))
		if item.Detail != "" {
			o.Line("  %s", screen.CleanLine(item.Detail))
		}
		if f := item.Failure; f != nil && len(f.Keys) > 0 {
			o.Line("  keys: %s", screen.CleanLine(strings.Join(keyWords(f.Keys), ", ")))
		}
		v.showChoices(o, item)
		o.Line("")
	}
	if list.Omitted > 0 {
		o.Line("%s; complete some of these to see them", screen.Plural(list.Omitted, "further item"))
	}
	for _, gap := range list.Incomplete {
		o.Line("incomplete (%s): %s", screen.CleanLine(gap.Source), screen.CleanLine(gap.Detail))
	}
	if len(list.Items)+len(list.Incomplete) == 0 {
		o.Line("nothing to do")
	}
}

func (v todoView) heading(item todoapi.TodoItem) string {
	parts := []string{fmt.Sprintf("%s %s: %s", item.Action, item.Subject, describeItem(item))}
	if item.Reason == todoapi.ReasonQueueStopped {
		parts = append(parts, "queue stopped"+screen.Pick(item.Waiting == 0, "", " with "+screen.Plural(item.Waiting, "waiting message")))
	}
	if !item.Since.IsZero() {
		parts = append(parts, "for "+roughAge(v.now.Sub(item.Since)))
	}
	if !item.Due.IsZero() {
		parts = append(parts, "due "+screen.LocalTime(item.Due))
	}
	return strings.Join(parts, ", ")
}

func describeItem(item todoapi.TodoItem) string {
	switch item.Kind {
	case todoapi.KindParkedRun:
		return fmt.Sprintf("%s (%s)", screen.Plural(item.Count, "parked run"), strings.TrimSpace(item.Step+" "+item.Reason))
	case todoapi.KindRecordApproval:
		return screen.Plural(item.Count, "waiting record")
	case todoapi.KindPositionReset:
		return "the positions in its table have restarted"
	case todoapi.KindOutcome:
		return screen.Plural(item.Count, "unknown outcome") + screen.Pick(item.Connection == "", "", " on "+item.Connection)
	case todoapi.KindJobRun:
		return screen.Plural(item.Count, "job run") + " with an unknown outcome"
	case todoapi.KindBacklog:
		return screen.Plural(item.Count, "message") + " without a consumer"
	case todoapi.KindRequestIDs:
		return "a restore has lost request IDs"
	case todoapi.KindRemoval:
		return "removal of " + screen.Plural(item.Count, "row")
	case todoapi.KindAffectedInputs:
		return "its targets may have wrong values"
	case todoapi.KindNotRemoved:
		return "its mirror has removed no rows"
	case todoapi.KindSetting:
		if s := item.Setting; s != nil && s.Integrations != nil {
			return "the upgrade of " + screen.Plural(len(s.Integrations), "integration")
		} else if s != nil {
			return fmt.Sprintf("the %s's setting %s", s.Kind, s.Field)
		}
	case todoapi.KindPaused:
		nouns := map[string]string{todoapi.PausedRuns: "run", todoapi.PausedBacklog: "message", todoapi.PausedSource: "source", todoapi.PausedJob: "job", todoapi.PausedBackup: "backup schedule"}
		return screen.Plural(item.Count, "paused "+cmp.Or(nouns[item.Reason], "item"))
	}
	return screen.Plural(item.Count, strings.TrimSuffix(strings.ReplaceAll(item.Kind, "_", " "), "s"))
}

// roughAge returns a duration in its largest unit.
func roughAge(d time.Duration) string {
	const day = 24 * time.Hour
	switch {
	case d >= day:
		return screen.Plural(int64(d/day), "day")
	case d >= time.Hour:
		return screen.Plural(int64(d/time.Hour), "hour")
	case d >= time.Minute:
		return screen.Plural(int64(d/time.Minute), "minute")
	}
	return "less than a minute"
}

func (v todoView) showChoices(o *screen.Screen, item todoapi.TodoItem) {
	choices, covered := todoChoices(item, v.withContent)
	if len(choices) == 0 {
		o.Line("  requires the role %s", screen.CleanLine(string(item.Role)))
		return
	}
	for _, c := range choices {
		if c.text != "" {
			o.Line("  %s", screen.CleanLine(c.text))
		}
		for _, suggested := range c.commands {
			line := suggested.line(v.target)
			if screen.Clean(line) != line { // printing would alter it
				line = "a name has control characters; see signalbox todo -o json"
			}
			o.Line("    %s", line)
		}
	}
	if covered < item.Count {
		o.Line("  and %d more, which are listed when these are complete", item.Count-covered)
	}
}
