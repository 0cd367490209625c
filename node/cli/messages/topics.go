package messages

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
)

func newTopics(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use: "topics", Short: "Show the backlogs of topics and asynchronous channels",
		Long: `Lists each subscription: a channel with transport=topic, or an HTTP channel with
async=true. DEPTH counts the messages that are waiting or being processed, and
DELAYED those that are not yet due. IN/S and OUT/S are the messages stored and
completed per second over the last minute. DEAD counts dead letters; list them
with "signalbox messages --unresolved".

A backlog is orphaned if its channel was deleted or no longer consumes stored
messages. It remains until you move it to a channel, restore the channel or
purge it.`,
		Example: `  signalbox topics
  signalbox topics -o json | jq '.[] | select(.oldest_seconds > 60)'`,
		Args: command.Args(0, 0, ""), Annotations: map[string]string{command.NeedsNoChild: "yes"},
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			all, err := c.List(ctx, topicapi.ListSubscriptions, wire.None{})
			if err != nil {
				return fmt.Errorf("list subscriptions: %w", err)
			}
			return a.Show(all, func(o *screen.Screen) { subscriptionTable(o, all) })
		}),
	}
	cmd.AddCommand(newPublish(a), newMove(a), newPurge(a))
	return cmd
}

func subscriptionTable(o *screen.Screen, all []topicapi.Subscription) {
	if len(all) == 0 {
		o.Line("no subscriptions; create a channel with transport=topic or async=true")
		return
	}
	styles := map[string]screen.Style{"paused": screen.Yellow, topicapi.SubscriptionActive: screen.Green, topicapi.SubscriptionDisabled: screen.Yellow, topicapi.SubscriptionOrphaned: screen.Red}
	var rows [][]screen.Cell
	for _, s := range all {
		state := screen.Pick(s.Paused, "paused", s.State)
		oldest := "-"
		if s.Depth > 0 {
			oldest = odb.Duration(time.Duration(s.Oldest) * time.Second).String()
		}
		rows = append(rows, screen.Row(
			screen.OrDash(s.Topic), cmp.Or(s.Channel, s.ID), screen.Styled(styles[state], state), s.Depth, s.Delayed, oldest,
			strconv.FormatFloat(s.InRate, 'f', 1, 64), strconv.FormatFloat(s.OutRate, 'f', 1, 64), s.DeadLetters,
		))
	}
	o.Table([]string{"TOPIC", "CHANNEL", "STATE", "DEPTH", "DELAYED", "OLDEST", "IN/S", "OUT/S", "DEAD"}, rows)
	for _, s := range all {
		if s.State == topicapi.SubscriptionOrphaned {
			o.Line("%s", orphanedText(s))
		}
	}
}

func orphanedText(s topicapi.Subscription) string {
	why := "the channel " + s.ID + " was deleted"
	switch {
	case s.FormerChannel != "":
		why = fmt.Sprintf("the channel %s was deleted in revision %d", screen.Clean(s.FormerChannel), s.DeletedIn)
	case s.Channel != "":
		why = "the channel " + screen.Clean(s.Channel) + " no longer consumes stored messages"
	}
	return fmt.Sprintf("%s; to deliver its backlog, run: signalbox topics move %s CHANNEL; to delete it, run: signalbox topics purge %s", why, s.ID, s.ID)
}

// findSubscription returns the subscription with a channel name or ID. retry is the command to
// suggest, as a format for the ID.
func findSubscription(ctx context.Context, c *client.Client, name, retry string) (topicapi.Subscription, error) {
	all, err := c.List(ctx, topicapi.ListSubscriptions, wire.None{})
	if err != nil {
		return topicapi.Subscription{}, fmt.Errorf("list subscriptions: %w", err)
	}
	if i := slices.IndexFunc(all, func(s topicapi.Subscription) bool { return name != "" && (s.Channel == name || s.ID == name) }); i >= 0 {
		return all[i], nil
	}
	return topicapi.Subscription{}, noSubscription(all, name, retry)
}

// noSubscription explains a name that no subscription has. A former name does not select a
// backlog, because several deleted channels can share it.
func noSubscription(all []topicapi.Subscription, name, retry string) error {
	for _, s := range all {
		if name != "" && s.FormerChannel == name {
			return command.Failf(command.ExitNotFound, "the channel %s was deleted in revision %d, so its backlog is selected by ID", name, s.DeletedIn).
				Trying(retry, s.ID)
		}
	}
	return command.Failf(command.ExitNotFound, "no subscription has the channel name or ID %q", name).Trying("signalbox topics")
}

// completeSubscription completes the first argument with a field of the subscriptions.
func (a *app) completeSubscription(field func(topicapi.Subscription) string) command.Completer {
	return func(cmd *cobra.Command, given []string, _ string) ([]string, cobra.ShellCompDirective) {
		if len(given) > 0 {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		return a.Ask(cmd, func(ctx context.Context, c *client.Client) (names []string, err error) {
			all, err := c.List(ctx, topicapi.ListSubscriptions, wire.None{})
			for _, s := range all {
				if name := field(s); name != "" && !slices.Contains(names, name) {
					names = append(names, name)
				}
			}
			return names, err
		}), cobra.ShellCompDirectiveNoFileComp
	}
}

func newPublish(a *app) *cobra.Command {
	var in topicapi.Publish
	var data string
	cmd := &cobra.Command{
		Use: "publish TOPIC", Short: "Publish a message to a topic",
		Long: `Stores a JSON message for every subscription of the topic and prints its ID. If
the topic has no subscription, nothing is stored and the exit code is 3.`,
		Example: `  signalbox topics publish orders -d '{"order": 1001}'
  signalbox topics publish orders -d @order.json --id order-1001 --key customer-7
  signalbox topics publish reminders -d '{"order": 1001}' --delay 24h`,
		Args:              command.Args(1, 1, "TOPIC"),
		ValidArgsFunction: a.completeSubscription(func(s topicapi.Subscription) string { return s.Topic }),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) (err error) {
			if in.Body, err = a.CallInput(data); err != nil {
				return err
			}
			if in.Body == nil {
				return command.Usagef("the message is missing").Trying(`add -d '{"order": 1001}'`)
			}
			out, err := c.Call(ctx, topicapi.PublishOp, wire.WithNameAndBody(given[0], in))
			if err != nil {
				return fmt.Errorf("publish to %s: %w", given[0], err)
			}
			return a.Show(out, func(o *screen.Screen) {
				o.Line("%s %s", screen.Pick(out.Duplicate, "ignored the duplicate", "published"), screen.Clean(out.ID))
			})
		}),
	}
	cmd.Flags().StringVarP(&data, "data", "d", "", "message: JSON, @FILE, or - for standard input")
	cmd.Flags().StringVar(&in.ID, "id", "", "message ID, which deduplicates (default: generated)")
	cmd.Flags().StringVar(&in.Key, "key", "", "process messages with this key in order")
	cmd.Flags().StringVar(&in.Delay, "delay", "", "deliver the message after this duration, such as 10m")
	return cmd
}

func newPurge(a *app) *cobra.Command {
	var yes, unreadable, orphaned bool
	cmd := &cobra.Command{
		Use: "purge CHANNEL", Short: "Delete the undelivered messages of a subscription",
		Long: `Permanently deletes a subscription's undelivered messages, including delayed
ones. Other subscriptions of the topic and dead letters are not affected, and
running calls complete. For a deleted channel, pass the ID that "signalbox
topics" shows.

A message that cannot be decrypted blocks its subscription. If no node or backup
has its key, --unreadable deletes only such messages.

Requires the admin role and is recorded in the audit log.`,
		Example:           `  signalbox topics purge billing --yes`,
		Args:              command.Args(1, 1, "CHANNEL"),
		ValidArgsFunction: a.completeSubscription(func(s topicapi.Subscription) string { return cmp.Or(s.Channel, s.ID) }),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			name := odb.CleanName(given[0])
			s, err := findSubscription(ctx, c, name, "signalbox topics purge %s")
			if err != nil {
				return err
			}
			if orphaned && s.State != topicapi.SubscriptionOrphaned {
				return command.Failf(command.ExitConflict, "the backlog has a consumer again, %s; nothing was deleted", s.Channel)
			}
			what := screen.Plural(s.Depth+s.Delayed, "undelivered message")
			if unreadable {
				what = "the unreadable messages"
			}
			if !yes {
				if err := a.Confirm(fmt.Sprintf("permanently delete %s of %s", what, screen.Clean(name))); err != nil {
					return err
				}
			}
			out, err := c.Call(ctx, topicapi.PurgeSubscription, topicapi.PurgeSubscriptionInput{ID: s.ID, Unreadable: unreadable})
			if err != nil {
				return fmt.Errorf("purge %s: %w", name, err)
			}
			return a.Show(out, func(o *screen.Screen) {
				o.Line("deleted %s of %s", screen.Plural(out.Messages, "message"), screen.Clean(name))
			})
		}),
	}
	cmd.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask for confirmation")
	cmd.Flags().BoolVar(&orphaned, "orphaned", false, "delete nothing unless the backlog is orphaned")
	cmd.Flags().BoolVar(&unreadable, "unreadable", false, "delete only the messages that the node cannot decrypt")
	return cmd
}
