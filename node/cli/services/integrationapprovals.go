package services

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
)

func newIntegrationApprovals(a *app) *cobra.Command {
	var query integrationapi.ListRejectedRecordsInput
	cmd := &cobra.Command{
		Use: "approvals NAME", Short: "List the records that wait for an approval",
		Long:    "Lists the newest 100 records of an integration that wait at a check with\n\"on_fail: ask\". \"signalbox todo\" shows the oldest, with their commands.",
		Example: "  signalbox integrations approvals orders\n  signalbox integrations approvals orders --search 4711",
		Args:    command.Args(1, 1, "NAME"), ValidArgsFunction: a.integrationNames,
		Annotations: map[string]string{command.NeedsNoChild: "yes"},
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			query.Name, query.AwaitingApproval = given[0], true
			page, err := c.Call(ctx, integrationapi.ListRejectedRecords, query)
			if err != nil {
				return err
			}
			return a.Show(page.Items, func(o *screen.Screen) { showWaitingRecords(o, page) })
		}),
	}
	cmd.Flags().StringVar(&query.Q, "search", "", "select by a business key, or by part of the question or file name")
	cmd.AddCommand(newRecordApprove(a), newRecordDecline(a))
	return cmd
}

func showWaitingRecords(o *screen.Screen, page integrationapi.RejectedRecords) {
	var rows [][]screen.Cell
	for _, r := range page.Items {
		if q := r.Question; q != nil {
			rows = append(rows, screen.Row(r.ID, q.Version, screen.LocalTime(q.Due), q.Text+q.Remark()))
		}
	}
	if len(rows) == 0 {
		o.Line("no record waits for an approval")
		return
	}
	o.Table([]string{"ID", "VERSION", "DUE", "QUESTION"}, rows)
	if page.Next != "" {
		o.Line("there are more; select them with --search")
	}
}

func recordDecisionOf(given []string) wire.NameAndBody[integrationapi.RecordDecision] {
	return wire.WithNameAndBody(given[0], integrationapi.RecordDecision{ID: given[1], Version: given[2]})
}

func newRecordApprove(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "approve NAME ID VERSION", Short: "Approve a waiting record, and deliver it",
		Long: `Lets the record pass the check that has asked, and resends it. The command fails
if the record or its question has changed since VERSION was listed. If the
delivery fails, the record is listed as rejected, and its resend needs no
further approval.`,
		Example: "  signalbox integrations approvals approve orders ID VERSION",
		Args:    command.Args(3, 3, "NAME ID VERSION"), ValidArgsFunction: a.integrationNames,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			out, err := c.Call(ctx, integrationapi.ApproveRecord, recordDecisionOf(given))
			if err != nil {
				return err
			}
			if out.Outcome == integrationapi.ApprovalFailed {
				return errors.New("the record is approved, but not delivered: " + screen.Clean(out.Error) + "; see signalbox todo")
			}
			return a.Show(out, func(o *screen.Screen) {
				o.Line("approved; the record %s", screen.Pick(out.Outcome == integrationapi.ApprovalDone, "is delivered", "needs another approval, see signalbox todo"))
			})
		}),
	}
}

func newRecordDecline(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "decline NAME ID VERSION", Short: "Decline a waiting record",
		Long:    "Closes the record without delivering it. A resend by its ID asks again.",
		Example: "  signalbox integrations approvals decline orders ID VERSION",
		Args:    command.Args(3, 3, "NAME ID VERSION"), ValidArgsFunction: a.integrationNames,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			if _, err := c.Call(ctx, integrationapi.DeclineRecord, recordDecisionOf(given)); err != nil {
				return err
			}
			return a.Show(map[string]string{"declined": given[1]}, func(o *screen.Screen) { o.Line("declined; the record is not delivered") })
		}),
	}
}
