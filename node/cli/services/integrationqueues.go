package services

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
)

// withTargetFlag makes a command that pauses or resumes an integration apply op to the queue of one target instead.
func (a *app) withTargetFlag(cmd *cobra.Command, done string, op wire.Op[integrationapi.QueueInput, wire.None]) *cobra.Command {
	var target string
	forAll := cmd.RunE
	forOne := a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
		s, err := c.Call(ctx, integrationapi.ShowIntegration, wire.Name{Name: given[0]})
		if err != nil {
			return err
		}
		i := slices.IndexFunc(s.Queues, func(q integrationapi.TargetQueue) bool { return q.Target == target })
		if i < 0 {
			return fmt.Errorf("integration %s has no target %q with a queue; list its queues with signalbox integrations show", s.Name, target)
		}
		if _, err := c.Call(ctx, op, integrationapi.QueueInput{Name: s.Name, Queue: s.Queues[i].Name}); err != nil {
			return err
		}
		return a.Show(map[string]string{done: s.Name, "target": target}, func(o *screen.Screen) {
			o.Line("%s target %s of integration %s", done, screen.Clean(target), screen.Clean(s.Name))
		})
	})
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if cmd.Flags().Changed("target") {
			return forOne(cmd, args)
		}
		return forAll(cmd, args)
	}
	cmd.Flags().StringVar(&target, "target", "", "only the delivery from the queue of this target")
	return cmd
}

func showTargetQueues(o *screen.Screen, queues []integrationapi.TargetQueue) {
	if len(queues) == 0 {
		return
	}
	var rows [][]screen.Cell
	for _, q := range queues {
		rows = append(rows, screen.Row(q.Target, q.State, strconv.FormatInt(q.Waiting, 10), strconv.FormatInt(q.Delivered, 10), strconv.FormatInt(q.Rejected, 10), screen.OrDash(q.Channel)))
	}
	o.Line("")
	o.Table([]string{"TARGET", "QUEUE", "WAITING", "DELIVERED", "REJECTED", "CHANNEL"}, rows)
}

// queueNotes describes the queues that need attention.
func queueNotes(queues []integrationapi.TargetQueue) (notes []string) {
	for _, q := range queues {
		var note string
		switch {
		case q.State == integrationapi.StateStopped:
			note = "its queue is stopped until its failed message is resent or discarded; see signalbox messages --unresolved"
		case q.State == integrationapi.StateMissing:
			note = "its queue has no channel; save the integration, or apply its definitions"
		case q.State == integrationapi.StateBlocked:
			note = q.Reason
		case q.State != integrationapi.StateActive:
			note = "its queue is " + q.State
		case q.Rejected > 0:
			note = screen.Plural(q.Rejected, "rejected message") + " to correct, resend or discard; see signalbox messages --unresolved"
		default:
			continue
		}
		notes = append(notes, "target "+q.Target+": "+note)
	}
	return notes
}
