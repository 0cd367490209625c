package messages

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
)

func newMove(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "move ID CHANNEL", Short: "Give an orphaned backlog to a channel",
		Long: `Moves the messages of an orphaned backlog to a channel with transport=topic or
async=true. "signalbox topics" shows the backlog's ID.

The messages retain their order and their IDs, and are delivered after those
that the channel already has. Delayed messages retain their due time. Dead
letters are not moved. If the move is interrupted, run it again: no message is
lost or duplicated.

Requires the admin role and is recorded in the audit log.`,
		Example:           `  signalbox topics move 01k5r8x3v2m7q9d4t6w0b1n8zc billing`,
		Args:              command.Args(2, 2, "ID and CHANNEL"),
		ValidArgsFunction: a.completeMove,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			from, channel := odb.CleanName(given[0]), odb.CleanName(given[1])
			s, err := findSubscription(ctx, c, from, "signalbox topics move %s CHANNEL")
			if err != nil {
				return err
			}
			out, err := c.Call(ctx, topicapi.MoveSubscription, topicapi.MoveSubscriptionInput{ID: s.ID, Body: topicapi.MoveBacklog{Channel: channel}})
			if err != nil {
				return fmt.Errorf("move messages to %s: %w", channel, err)
			}
			return a.Show(out, func(o *screen.Screen) {
				o.Line("moved %s to %s", screen.Plural(out.Messages, "message"), screen.Clean(channel))
			})
		}),
	}
}

// completeMove completes the ID of an orphaned backlog, and then a channel that has a queue.
func (a *app) completeMove(cmd *cobra.Command, given []string, prefix string) ([]string, cobra.ShellCompDirective) {
	return a.completeSubscription(func(s topicapi.Subscription) string {
		switch orphaned := s.State == topicapi.SubscriptionOrphaned; {
		case orphaned && len(given) == 0:
			return s.ID
		case !orphaned && len(given) == 1:
			return s.Channel
		}
		return ""
	})(cmd, nil, prefix)
}
