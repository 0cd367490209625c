package nodes

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/internal/traffic/consumer"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
)

func newConsumers(a *app) *cobra.Command {
	var perNode bool
	cmd := &cobra.Command{
		Annotations: map[string]string{command.NeedsNoChild: "yes"},

		Use: "consumers", Short: "Show the state and backlog of channels that consume messages",
		Long: `Lists the enabled channels that receive files, topic messages, broker messages, rows or mail,
and the asynchronous HTTP channels. A channel is up if any node consumes it.

IN FLIGHT counts messages that are being processed. WAITING counts received messages that wait
for their turn, a retry or an outgoing connection. BACKLOG and OLDEST describe the messages at
the source, if it reports them; they can be 30 seconds old.`,
		Example: `  signalbox consumers
  signalbox consumers --per-node
  signalbox consumers -o json | jq '.channels[] | select(.state != "up")'`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			all, err := c.Call(ctx, channelapi.ListConsumers, wire.None{})
			if err != nil {
				return fmt.Errorf("list consumers: %w", err)
			}
			return a.Show(all, func(o *screen.Screen) {
				consumersTable(o, all.Channels, perNode)
				lineOfMissing(o, all.Coverage)
			})
		}),
	}
	cmd.Flags().BoolVar(&perNode, "per-node", false, "show one row for each channel and node")
	cmd.AddCommand(newConsumersResume(a))
	return cmd
}

func consumersTable(o *screen.Screen, channels []channelapi.ChannelSummary, perNode bool) {
	if len(channels) == 0 {
		o.Line("No enabled channel consumes messages.")
		return
	}
	head := []string{"CHANNEL", "TRANSPORT", "STATE", "IN FLIGHT", "WAITING", "BACKLOG", "OLDEST", "LAST MESSAGE", "REASON"}
	var rows [][]screen.Cell
	for _, channel := range channels {
		if !perNode {
			rows = append(rows, consumerRow(channel.ChannelStatus))
			continue
		}
		for _, s := range channel.Nodes {
			rows = append(rows, slices.Insert(consumerRow(s), 1, screen.Text(s.Node)))
		}
	}
	if perNode {
		head = slices.Insert(head, 1, "NODE")
	}
	o.Table(head, rows)
}

func consumerRow(s channelapi.ChannelStatus) []screen.Cell {
	backlog, oldest := "-", "-"
	if s.Buffered || s.Transport == "modbus" || s.Transport == "opcua" {
		backlog = "unknown"
	}
	if b := s.Backlog; b != nil {
		backlog = fmt.Sprint(b.Messages)
		if b.OldestSeconds > 0 {
			oldest = (time.Duration(b.OldestSeconds) * time.Second).String()
		}
	}
	return screen.Row(s.Channel, s.Transport, screen.State(consumerState(s)), s.InFlight, s.Waiting, backlog, oldest, s.LastMessage, s.Reason)
}

func consumerState(s channelapi.ChannelStatus) string {
	return screen.Pick(consumer.IsThrottled(s), "throttled", s.State)
}

func idleText(s channelapi.ChannelStatus) string {
	if s.State == channelapi.ChannelStandby { // Since is when a node went on standby, not when consumption stopped
		return fmt.Sprintf("%s is on standby on all responding nodes: %s", s.Channel, s.Reason)
	}
	return fmt.Sprintf("%s has been %s since %s: %s", s.Channel, consumerState(s), screen.LocalTime(s.Since), s.Reason)
}
