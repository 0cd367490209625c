package nodes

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
	"signalbox.internal/node/wire/alertapi"
	"signalbox.internal/odb"
)

func newAlertEvents(a *app) *cobra.Command {
	var incident string
	var limit int
	cmd := &cobra.Command{
		Use: "events", Short: "Show the timeline of alerts, notifications and mutes",
		Long: `Lists the events of open incidents, and of the last 500 resolved incidents within
30 days, newest first.`,
		Example: `  signalbox alerts events --limit 20`,
		Args:    command.Args(0, 0, ""),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			if limit < 1 {
				return command.Usagef("--limit is %d; it must be at least 1", limit)
			}
			events := []alertapi.AlertEvent{}
			for after := ""; len(events) < limit; {
				page, err := c.Call(ctx, alertapi.ListAlertEvents, alertapi.ListAlertEventsInput{Incident: incident, After: after, Limit: wire.Limit(min(limit-len(events), 1000))})
				if err != nil {
					return fmt.Errorf("list alert events: %w", err)
				}
				if events, after = append(events, page.Items...), page.Next; after == "" {
					break
				}
			}
			return a.Show(events, func(o *screen.Screen) { showAlertEvents(o, events) })
		}),
	}
	cmd.Flags().StringVar(&incident, "incident", "", "show only the events of this incident")
	cmd.Flags().IntVar(&limit, "limit", 50, "maximum number of events")
	return cmd
}

func showAlertEvents(o *screen.Screen, events []alertapi.AlertEvent) {
	if len(events) == 0 {
		o.Line("no events")
		return
	}
	var rows [][]screen.Cell
	for _, e := range events {
		failure := screen.StyleIf(e.Type == alertapi.AlertFired || e.Type == alertapi.AlertNotifyFailed, screen.Red)
		rows = append(rows, screen.Row(
			screen.When(e.At), screen.Styled(failure, screen.Clean(e.Type)), screen.OrDash(e.Incident), cmp.Or(e.Rule, "*"), cmp.Or(e.Object, "*"),
			screen.OrDash(cmp.Or(e.By, e.Notifier)), screen.OrDash(e.Message),
		))
	}
	o.Table([]string{"TIME", "EVENT", "INCIDENT", "RULE", "OBJECT", "BY", "MESSAGE"}, rows)
}

func newAlertRules(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "rules", Short: "List the effective alert rules",
		Long: `Lists the built-in rules and the definitions of kind alert. A definition with
the name of a built-in rule replaces it. FOR is how long a condition must hold
before its alert fires.`,
		Example: `  signalbox alerts rules`,
		Args:    command.Args(0, 0, ""),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			list, err := c.Call(ctx, alertapi.ListAlertRules, wire.None{})
			if err != nil {
				return fmt.Errorf("list alert rules: %w", err)
			}
			rules := list.Items
			return a.Show(rules, func(o *screen.Screen) { showAlertRules(o, rules) })
		}),
	}
}

func showAlertRules(o *screen.Screen, rules []alertapi.AlertRule) {
	var rows [][]screen.Cell
	for _, r := range rules {
		threshold := "-"
		if r.Unit != "" {
			threshold = fmt.Sprintf("%g %s", r.Threshold, screen.Pick(r.Threshold == 1, strings.TrimSuffix(r.Unit, "s"), r.Unit))
		}
		state := screen.Pick(r.Disabled, "disabled", screen.Pick(r.NoAlert, "shown only", "alerts"))
		source := screen.Pick(r.Defined, screen.Pick(r.BuiltIn, "customized", "defined"), "built-in")
		delay := odb.Duration(r.ForSeconds * float64(time.Second))
		rows = append(rows, screen.Row(r.Name, r.Condition, severityCell(r.Severity), threshold, delay.String(), cmp.Or(strings.Join(r.Objects, ", "), "*"), state, source))
	}
	o.Table([]string{"RULE", "CONDITION", "SEVERITY", "THRESHOLD", "FOR", "OBJECTS", "STATE", "SOURCE"}, rows)
}

func newNotifierTest(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "test NOTIFIER", Short: "Send a test notification",
		Long: `Sends a test notification from the node that this command connects to, regardless
of the notifier's filters and of mutes. The exit code is 1 if the delivery fails.`,
		Example: `  signalbox alerts test on-call`,
		Args:    command.Args(1, 1, "NOTIFIER"),
		ValidArgsFunction: func(cmd *cobra.Command, given []string, prefix string) ([]string, cobra.ShellCompDirective) {
			return a.CompleteDefinition(cmd, append([]string{"notifier"}, given...), prefix)
		},
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			result, err := c.Call(ctx, alertapi.TestNotifier, wire.Name{Name: given[0]})
			if err != nil {
				return err
			}
			if !result.OK {
				return fmt.Errorf("test notifier %s: %s", given[0], result.Error)
			}
			return a.Show(result, func(o *screen.Screen) {
				o.Line("sent a test notification to %s in %s", screen.Clean(given[0]), screen.FormatMillis(result.TookMS))
			})
		}),
	}
}
