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

func newIntegrationSample(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "sample NAME", Short: "Print an integration's stored sample in the format of its source",
		Long: `Prints the sample that was saved with an integration, so that "signalbox send" can
send it through the integration's channel. Only CSV, JSON and JSON Lines are supported.`,
		Example: "  signalbox integrations sample stock > sample.csv\n  signalbox send stock --sample -d @sample.csv",
		Args:    command.Args(1, 1, "NAME"), ValidArgsFunction: a.integrationNames,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			sample, err := c.Call(ctx, integrationapi.ShowIntegrationSample, wire.Name{Name: given[0]})
			if err != nil {
				return err
			}
			if len(sample.Content) == 0 {
				return errors.New("the integration has no stored sample that can be written as CSV or JSON; use the original file")
			}
			return a.WriteAnswer(sample.Content)
		}),
	}
}

func newIntegrationRows(a *app) *cobra.Command {
	var in integrationapi.RowsInput
	cmd := &cobra.Command{
		Use: "rows NAME", Short: "Show rows of a table that an integration writes",
		Long:    "Runs a read-only query for the columns that the target writes, highest key first.\nThe result includes rows that others wrote.",
		Example: "  signalbox integrations rows stock --key A-100",
		Args:    command.Args(1, 1, "NAME"), ValidArgsFunction: a.integrationNames,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			in.Name = given[0]
			out, err := c.Call(ctx, integrationapi.ListIntegrationRows, in)
			if err != nil {
				return err
			}
			return a.Show(out, func(o *screen.Screen) { showRows(o, out) })
		}),
	}
	cmd.Flags().StringVar(&in.Target, "target", "", "name of a table target (default: the first)")
	cmd.Flags().StringVar(&in.Key, "key", "", "show only rows with this value in the key column")
	cmd.Flags().IntVar((*int)(&in.Limit), "limit", 100, "maximum number of rows, at most 1000")
	return cmd
}

func showRows(o *screen.Screen, out integrationapi.Rows) {
	if len(out.Rows) == 0 {
		o.Line("table %s %s", screen.Clean(out.Table), screen.Pick(out.Missing, "does not exist", "has no such rows"))
		return
	}
	var header []string
	for _, name := range out.Columns {
		header = append(header, screen.Clean(name))
	}
	rows := make([][]screen.Cell, len(out.Rows))
	for i, row := range out.Rows {
		for _, value := range row {
			rows[i] = append(rows[i], screen.Text(screen.Clean(value)))
		}
	}
	o.Table(header, rows)
	if out.More {
		o.Line("the table has more rows; use --key or --limit")
	}
}
