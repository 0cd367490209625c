package nodes

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/alertapi"
	"signalbox.internal/node/wire/healthapi"
)

func newAlerts(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use: "alerts", Short: "List, acknowledge and mute alerts",
		Long: `Lists the open alerts, the most severe first, followed by the active mutes and
any notifications that could not be delivered. An alert fires when the condition
of a rule has held for the rule's duration. The command also works while the ODB
is unavailable.`,
		Example: `  signalbox alerts
  signalbox alerts -o json | jq '.[] | select(.severity == "critical")'`,
		Args: command.Args(0, 0, ""), Annotations: map[string]string{command.NeedsNoChild: "yes"},
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			list, err := c.Call(ctx, alertapi.ListAlerts, wire.None{})
			if err != nil {
				return fmt.Errorf("list alerts: %w", err)
			}
			return a.Show(list.Items, func(o *screen.Screen) { showAlerts(o, list) })
		}),
	}
	cmd.AddCommand(newAlertAck(a), newAlertMute(a), newAlertUnmute(a), newAlertEvents(a), newAlertRules(a), newNotifierTest(a))
	return cmd
}

func showAlerts(o *screen.Screen, list alertapi.Alerts) {
	var rows [][]screen.Cell
	failures := map[string]bool{}
	for _, alert := range list.Items {
		rows = append(rows, screen.Row(alert.ID, severityCell(alert.Severity), alert.Rule, alert.Object, screen.When(alert.Since), alertState(alert), alert.Message))
	}
	if len(rows) == 0 {
		o.Line("no open alerts")
	} else {
		o.Table([]string{"INCIDENT", "SEVERITY", "RULE", "OBJECT", "SINCE", "STATE", "MESSAGE"}, rows)
	}
	for _, alert := range list.Items {
		if alert.Unchecked != "" {
			o.Line("%s", screen.Clean(fmt.Sprintf("%s on %s stays open until it can be checked again: %s", alert.Rule, alert.Object, alert.Unchecked)))
		}
	}
	for _, m := range list.Mutes {
		o.Line("%s", describeMute(m))
	}
	for _, alert := range list.Items {
		for _, n := range alert.Notifications {
			if n.Error != "" && !failures[n.Notifier] {
				failures[n.Notifier] = true
				o.Line("%s", o.Paint(screen.Red, screen.Clean("notifier "+n.Notifier+" is failing: "+n.Error)))
			}
		}
	}
	if list.Warning != "" {
		o.Line("%s", o.Paint(screen.Yellow, screen.Clean("warning: "+list.Warning)))
	}
}

func severityCell(severity string) screen.Cell {
	if severity == healthapi.HealthCritical {
		return screen.Styled(screen.Red, severity)
	}
	return screen.Styled(screen.Yellow, screen.Clean(severity))
}

func alertState(alert alertapi.Alert) string {
	var states []string
	if alert.AcknowledgedBy != "" {
		states = append(states, "acknowledged by "+alert.AcknowledgedBy)
	}
	if !alert.MutedUntil.IsZero() {
		states = append(states, "muted")
	}
	return cmp.Or(strings.Join(states, ", "), "firing")
}

func describeMute(m alertapi.AlertMute) string {
	text := fmt.Sprintf("mute %s: rule %s, object %s, until %s, by %s", m.ID, cmp.Or(m.Rule, "*"), cmp.Or(m.Object, "*"), screen.LocalTime(m.Until), m.By)
	if !m.From.IsZero() {
		text += ", scheduled for " + screen.LocalTime(m.From)
	}
	if m.Reason != "" {
		text += " (" + m.Reason + ")"
	}
	return screen.Clean(text)
}

// completeAlerts completes the first argument with the IDs of the open alerts or active mutes.
func (a *app) completeAlerts(mutes bool) command.Completer {
	return func(cmd *cobra.Command, given []string, _ string) ([]string, cobra.ShellCompDirective) {
		if len(given) > 0 {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		return a.Ask(cmd, func(ctx context.Context, c *client.Client) (ids []string, err error) {
			list, err := c.Call(ctx, alertapi.ListAlerts, wire.None{})
			if mutes {
				for _, m := range list.Mutes {
					ids = append(ids, m.ID)
				}
				return ids, err
			}
			for _, alert := range list.Items {
				ids = append(ids, alert.ID)
			}
			return ids, err
		}), cobra.ShellCompDirectiveNoFileComp
	}
}

func newAlertAck(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "ack INCIDENT", Short: "Acknowledge an alert",
		Long: `Shows other operators that you are handling an alert. The alert stays open
until its condition ends, and the recovery is still notified.`,
		Example: `  signalbox alerts ack "$(signalbox alerts -o json | jq -r '.[0].id')"`,
		Args:    command.Args(1, 1, "INCIDENT"), ValidArgsFunction: a.completeAlerts(false),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			alert, err := c.Call(ctx, alertapi.AcknowledgeAlert, wire.ID{ID: given[0]})
			if err != nil {
				return err
			}
			return a.Show(alert, func(o *screen.Screen) {
				o.Line("%s", screen.Clean(fmt.Sprintf("%s on %s is acknowledged by %s", alert.Rule, alert.Object, alert.AcknowledgedBy)))
			})
		}),
	}
}

func newAlertMute(a *app) *cobra.Command {
	var in alertapi.MuteRequest
	var all bool
	var from string
	cmd := &cobra.Command{
		Use: "mute [INCIDENT]", Short: "Suppress notifications for a time",
		Long: `Suppresses the notifications of matching alerts, including alerts that fire
later. Select them by an incident, whose rule and object are used, by --rule and
--object, where * matches any text, or with --all.

Muted alerts are still listed. One that is still open when the mute ends is
notified then. An alert that was already notified still sends its recovery.`,
		Example: `  signalbox alerts mute --object outgoing/erp --for 2h --reason "ERP maintenance"
  signalbox alerts mute --object outgoing/erp --from "saturday 22:00" --for 4h
  signalbox alerts mute --rule backup-age --for 7d
  signalbox alerts mute --all --for 30m`,
		Args: command.Args(0, 1, "INCIDENT"), ValidArgsFunction: a.completeAlerts(false),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) (err error) {
			selectors := slices.DeleteFunc([]bool{len(given) > 0, in.Rule+in.Object != "", all}, func(used bool) bool { return !used })
			if len(selectors) != 1 {
				return command.Usagef("select the alerts in exactly one way: by an incident, by --rule and --object, or with --all").
					Trying("signalbox alerts mute --object outgoing/erp --for 2h")
			}
			if len(given) > 0 {
				if in.Rule, in.Object, err = subjectOfAlert(ctx, c, given[0]); err != nil {
					return err
				}
			}
			if in.From, err = command.FlagTime("--from", from, time.Now(), true); err != nil {
				return err
			}
			mute, err := c.Call(ctx, alertapi.MuteAlerts, wire.WithBody(in))
			if err != nil {
				return err
			}
			return a.Show(mute, func(o *screen.Screen) { o.Line("%s", describeMute(mute)) })
		}),
	}
	cmd.Flags().StringVar(&in.Rule, "rule", "", "mute the alerts of this rule")
	cmd.Flags().StringVar(&in.Object, "object", "", "mute the alerts about this object, as KIND/NAME or NAME")
	cmd.Flags().BoolVar(&all, "all", false, "mute all alerts")
	cmd.Flags().StringVar(&from, "from", "", "when the mute starts, as a local time or a duration from now (default: now)")
	cmd.Flags().StringVar(&in.For, "for", "1h", "how long the mute lasts, at most 365d")
	cmd.Flags().StringVar(&in.Reason, "reason", "", "note for other operators")
	return cmd
}

func subjectOfAlert(ctx context.Context, c *client.Client, id string) (rule, object string, err error) {
	list, err := c.Call(ctx, alertapi.ListAlerts, wire.None{})
	if err != nil {
		return "", "", fmt.Errorf("list alerts: %w", err)
	}
	for _, alert := range list.Items {
		if alert.ID == id {
			return alert.Rule, alert.Object, nil
		}
	}
	return "", "", command.Failf(command.ExitNotFound, "no open alert has the incident ID %q", id).Trying("signalbox alerts")
}

func newAlertUnmute(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "unmute MUTE", Short: "Remove a mute",
		Long: `Ends a mute early. Alerts that it suppressed are notified if they are still
open. "signalbox alerts" lists the mutes with their IDs.`,
		Example: `  signalbox alerts unmute "$(signalbox alerts mute --all -o json | jq -r .id)"`,
		Args:    command.Args(1, 1, "MUTE"), ValidArgsFunction: a.completeAlerts(true),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			if err := c.Do(ctx, alertapi.UnmuteAlerts, wire.ID{ID: given[0]}); err != nil {
				return err
			}
			return a.Show(map[string]string{"removed": given[0]}, func(o *screen.Screen) { o.Line("removed the mute %s", screen.Clean(given[0])) })
		}),
	}
}
