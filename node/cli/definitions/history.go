package definitions

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/revisionapi"
)

func newHistory(a *app) *cobra.Command {
	var q revisionapi.HistoryInput
	var since string
	var before int64
	cmd := &cobra.Command{
		Use: "history [KIND [NAME]]", Short: "Show the history of configuration changes",
		Long: `Lists revisions, newest first, with their changes, author, time and reason. Pass
KIND, or KIND and NAME, to list only the revisions that changed those
definitions. A definition's history is followed across renames. --diff shows
each change field by field.`,
		Example: `  signalbox history
  signalbox history channel orders.create --diff
  signalbox history --actor ann --since 24h
  signalbox history --limit 10 -o json | jq -r '.[].reason'`,
		Args: command.Args(0, 2, "KIND and NAME"), ValidArgsFunction: a.CompleteDefinition,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			if q.Limit < 1 || q.Limit > 1000 {
				return command.Usagef("invalid --limit %d: must be between 1 and 1000", q.Limit)
			}
			var err error
			if q.From, err = command.SinceTime(since, time.Now()); err != nil {
				return err
			}
			if len(given) == 2 && (q.Actor != "" || q.Q != "" || since != "") {
				return command.Usagef("--actor, --search and --since cannot be used with a NAME")
			}
			if before != 0 {
				q.Before = &before
			}
			revisions, err := history(ctx, c, q, given)
			if err != nil {
				return fmt.Errorf("get history: %w", err)
			}
			return a.Show(command.NotNil(revisions), func(o *screen.Screen) { historyTable(o, revisions, q.Diff) })
		}),
	}
	cmd.Flags().IntVar((*int)(&q.Limit), "limit", 20, "maximum number of revisions, up to 1000")
	cmd.Flags().Int64Var(&before, "before", 0, "show only revisions before this one, for paging")
	cmd.Flags().StringVar(&q.Actor, "actor", "", "filter by account")
	cmd.Flags().StringVar(&q.Q, "search", "", "filter by text in the actor, reason or KIND/NAME")
	cmd.Flags().StringVar(&since, "since", "", "show only revisions newer than this time or duration")
	cmd.Flags().BoolVar(&q.Diff, "diff", false, "show what changed in each definition")
	return cmd
}

func history(ctx context.Context, c *client.Client, q revisionapi.HistoryInput, given []string) ([]revisionapi.Revision, error) {
	if len(given) == 2 {
		l, err := c.Call(ctx, revisionapi.DefinitionHistory, revisionapi.DefinitionHistoryInput{Kind: given[0], Name: given[1], Page: q.Page})
		return l.Items, err
	}
	if len(given) == 1 {
		q.Kind = given[0]
	}
	l, err := c.Call(ctx, revisionapi.History, q)
	return l.Items, err
}

// shownChanges is how many changes a row of the history names.
const shownChanges = 3

func historyTable(o *screen.Screen, revisions []revisionapi.Revision, diff bool) {
	if diff {
		historyDiffs(o, revisions)
		return
	}
	var rows [][]screen.Cell
	for _, r := range revisions {
		rows = append(rows, screen.Row(r.Revision, r.At, actorText(r), changesText(r.Changes), r.Reason))
	}
	o.Table([]string{"REVISION", "TIME", "BY", "CHANGES", "REASON"}, rows)
}

func changesText(changes []revisionapi.LoggedChange) string {
	var parts []string
	for i, c := range changes {
		if i == shownChanges {
			parts = append(parts, fmt.Sprintf("%d more", len(changes)-i))
			break
		}
		parts = append(parts, fmt.Sprintf("%s %s/%s", c.Op, c.Kind, c.Name))
	}
	return strings.Join(parts, ", ")
}

func actorText(r revisionapi.Revision) string {
	if r.Source == "" {
		return r.Actor
	}
	return r.Actor + " (" + r.Source + ")"
}

func historyDiffs(o *screen.Screen, revisions []revisionapi.Revision) {
	for i, r := range revisions {
		if i > 0 {
			o.Line("")
		}
		o.Line("%s", o.Paint(screen.Bold, fmt.Sprintf("revision %d, %s, %s", r.Revision, screen.LocalTime(r.At), screen.Clean(actorText(r)))))
		if r.Reason != "" {
			o.Line("  %s", screen.Clean(r.Reason))
		}
		for _, c := range r.Changes {
			ch := revisionapi.Change{Op: c.Op, Kind: c.Kind, Name: c.Name, Diff: c.Diff}
			if c.OldName != "" {
				ch.Name, ch.NewName = c.OldName, c.Name
			}
			changeTable(o, []revisionapi.Change{ch})
		}
	}
}
