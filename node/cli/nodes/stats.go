package nodes

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/node/wire/timeseriesapi"
)

func newStats(a *app) *cobra.Command {
	var channels, all bool
	var times timeFlags
	cmd := &cobra.Command{
		Use: "stats [SERVICE]", Short: "Show call counts, errors and latency",
		Long: `Shows each service's call count, rejected and failed calls, and latency (mean,
P50, P95, P99 and maximum) since the node started. RATE covers the last minute.
The statistics come from the responding node; --all combines all nodes.

REJECTED counts client errors (400 to 499). FAILED counts errors in the cluster
or a remote system (500 and above).

With --last, --from or another period flag, the statistics cover that period on
all nodes. Data is retained per minute for a day, per hour for five weeks, per
day for 13 months and per month for 10 years. The period is adjusted to the
available resolution, and the last line shows the period used.`,
		Example: `  signalbox stats
  signalbox stats orders.create
  signalbox stats --channels --all
  signalbox stats --last 1h --compare week
  signalbox stats --scope outgoing --from 2026-11-01 --to 2026-12-01 --csv > november.csv
  signalbox stats -o json | jq '.[] | select(.failed > 0)'`,
		Args: command.Args(0, 1, "SERVICE"), ValidArgsFunction: a.CompleteService,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			if times.wanted() {
				return a.showTime(ctx, c, &times, channels, given)
			}
			s, err := c.Call(ctx, statusapi.GetStats, statusapi.StatsInput{All: all})
			if err != nil {
				return fmt.Errorf("get statistics: %w", err)
			}
			figures := s.Services
			if channels {
				figures = s.Channels
			}
			if len(given) == 1 {
				if figures, err = only(figures, given[0], channels); err != nil {
					return err
				}
			}
			return a.Show(command.NotNil(figures), func(o *screen.Screen) {
				figureTable(o, figures, channels)
				if missing := s.Coverage.Missing; len(missing) > 0 {
					o.Line("results are incomplete: no response from %s", screen.Clean(strings.Join(missing, ", ")))
				}
			})
		}),
	}
	cmd.Flags().BoolVar(&channels, "channels", false, "show channels instead of services")
	cmd.Flags().BoolVar(&all, "all", false, "combine the statistics of all nodes")
	times.add(cmd)
	return cmd
}

func figureName(f timeseriesapi.Figures) string { return f.Service + f.Channel } // one of them is empty

func only(figures []timeseriesapi.Figures, name string, channels bool) ([]timeseriesapi.Figures, error) {
	for _, f := range figures {
		if figureName(f) == name {
			return []timeseriesapi.Figures{f}, nil
		}
	}
	return nil, command.Failf(command.ExitNotFound, "no statistics for %s %s", screen.Pick(channels, "channel", "service"), name).
		Trying("signalbox stats%s", screen.Pick(channels, " --channels", ""))
}

func figureTable(o *screen.Screen, figures []timeseriesapi.Figures, channels bool) {
	var rows [][]screen.Cell
	for _, f := range figures {
		rows = append(rows, screen.Row(
			figureName(f), f.Count, fmt.Sprintf("%.1f/s", f.Recent.PerSecond), f.Refused, screen.Styled(screen.StyleIf(f.Failed > 0, screen.Red), fmt.Sprint(f.Failed)), f.InFlight,
			screen.Millis(f.MeanMS), screen.Millis(f.P50MS), screen.Millis(f.P95MS), screen.Millis(f.P99MS), screen.Millis(f.MaxMS),
		))
	}
	o.Table([]string{screen.Pick(channels, "CHANNEL", "SERVICE"), "CALLS", "RATE", "REJECTED", "FAILED", "IN FLIGHT", "MEAN", "P50", "P95", "P99", "MAX"}, rows)
}
