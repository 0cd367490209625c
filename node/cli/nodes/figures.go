package nodes

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/timeseriesapi"
)

// timeFlags say of which time figures are wanted.
type timeFlags struct {
	last, from, to string
	csv, raw       bool
	q              timeseriesapi.FiguresQuery
}

func (f *timeFlags) add(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.last, "last", "", "report on all nodes over this recent period, such as 1h or 30d")
	flags.StringVar(&f.from, "from", "", "report on all nodes from this start: a time, or a duration before now")
	flags.StringVar(&f.to, "to", "", "end of the period that starts at --from (default: now)")
	flags.StringVar(&f.q.Compare, "compare", "", "compare with an earlier period: before (the preceding period), day, week or year")
	flags.StringVar(&f.q.Scope, "scope", "", "group by service, channel, outgoing (connection) or node")
	flags.StringVar(&f.q.By, "by", "", "sort by time (total time spent), count, failed, slowest or name")
	flags.IntVarP(&f.q.Limit, "count", "n", 0, "maximum number of rows")
	flags.BoolVar(&f.csv, "csv", false, "print CSV")
	flags.BoolVar(&f.raw, "raw", false, "with --csv, do not mark names that look like formulas as text")
	for name, values := range map[string][]string{
		"compare": {"before", "day", "week", "year"}, "scope": {"service", "channel", "outgoing", "node"}, "by": {"time", "count", "failed", "slowest", "name"},
	} {
		_ = cmd.RegisterFlagCompletionFunc(name, command.Fixed(values...))
	}
}

// wanted reports whether figures of a time are asked for, not those since the start.
func (f *timeFlags) wanted() bool {
	return f.last+f.from+f.to+f.q.Compare+f.q.Scope+f.q.By != "" || f.csv || f.raw || f.q.Limit != 0
}

// query reads the flags.
func (f *timeFlags) query(now time.Time) (q timeseriesapi.FiguresQuery, err error) {
	q = f.q
	if f.last != "" && f.from+f.to != "" {
		return q, command.Usagef("--last cannot be used with --from or --to")
	}
	if f.raw && !f.csv {
		return q, command.Usagef("--raw requires --csv")
	}
	if f.to != "" && f.from == "" {
		return q, command.Usagef("--to requires --from")
	}
	for _, flag := range []struct {
		name, text string
		to         *time.Time
	}{{"--last", f.last, &q.From}, {"--from", f.from, &q.From}, {"--to", f.to, &q.To}} {
		if flag.text == "" {
			continue
		}
		if *flag.to, err = command.FlagTime(flag.name, flag.text, now, false); err != nil {
			return q, err
		}
	}
	return q, nil
}

// timed is a row of figures in JSON: the fields of those since the start, and what only
// figures of a time have.
type timed struct {
	Service  string    `json:"service,omitempty"`
	Channel  string    `json:"channel,omitempty"`
	Outgoing string    `json:"outgoing,omitempty"`
	Node     string    `json:"node,omitempty"`
	Errors   int64     `json:"errors"` // of a service with those that were refused, as ever
	From     time.Time `json:"from"`
	To       time.Time `json:"to"`
	timeseriesapi.RangeFigures
}

func timedOf(r timeseriesapi.FiguresRange) []timed {
	out := []timed{}
	for _, f := range r.Items {
		row := timed{Errors: f.Failed, From: r.From, To: r.To, RangeFigures: f}
		switch r.Scope {
		case "service":
			row.Service, row.Errors = f.Name, f.Failed+f.Refused
		case "channel":
			row.Channel = f.Name
		case "outgoing":
			row.Outgoing = f.Name
		case "node":
			row.Node = f.Name
		}
		out = append(out, row)
	}
	return out
}

// showTime shows figures of a time.
func (a *app) showTime(ctx context.Context, c *client.Client, f *timeFlags, channels bool, given []string) error {
	q, err := f.query(time.Now())
	if err != nil {
		return err
	}
	if channels {
		q.Scope = "channel"
	}
	if len(given) == 1 {
		q.Name = given[0]
	}
	if f.csv {
		export := c.FiguresTable
		if f.raw {
			export = c.RawFiguresTable
		}
		table, err := export(ctx, q)
		if err != nil {
			return fmt.Errorf("get statistics: %w", err)
		}
		return a.WriteExport(table)
	}
	r, err := c.Figures(ctx, q)
	if err != nil {
		return fmt.Errorf("get statistics: %w", err)
	}
	if q.Name != "" && len(r.Items) == 0 {
		return command.Failf(command.ExitNotFound, "no statistics for %s %s in that period", r.Scope, q.Name).Trying("signalbox stats --scope %s --last 30d", r.Scope)
	}
	return a.Show(timedOf(r), func(o *screen.Screen) { timeTable(o, r) })
}

func timeTable(o *screen.Screen, r timeseriesapi.FiguresRange) {
	head := []string{strings.ToUpper(r.Scope), "CALLS", "RATE", "REJECTED", "FAILED", "MEAN", "P50", "P95", "P99", "MAX"}
	compared := r.All.Before != nil
	if compared {
		head = append(head, "CALLS BEFORE", "FAILED BEFORE", "P95 BEFORE")
	}
	var rows [][]screen.Cell
	for _, f := range r.Items {
		row := screen.Row(
			f.Name, f.Count, fmt.Sprintf("%.1f/s", f.PerSecond), f.Refused, screen.Styled(screen.StyleIf(f.Failed > 0, screen.Red), fmt.Sprint(f.Failed)),
			screen.Millis(f.MeanMS), screen.Millis(f.P50MS), screen.Millis(f.P95MS), screen.Millis(f.P99MS), screen.Millis(f.MaxMS),
		)
		if b := f.Before; b != nil {
			row = append(row, screen.Row(b.Count, b.Failed, screen.Millis(b.P95MS))...)
		} else if compared {
			row = append(row, screen.Row(0, 0, "")...)
		}
		rows = append(rows, row)
	}
	o.Table(head, rows)
	o.Line("from %s to %s, all nodes", r.From.Local().Format(time.DateTime), r.To.Local().Format(time.DateTime))
	if r.Warning != "" {
		o.Line("%s", screen.Clean(r.Warning))
	}
}

func newSlow(a *app) *cobra.Command {
	f := timeFlags{last: "1h"}
	cmd := &cobra.Command{
		Use: "slow", Short: "List the slowest services and connections",
		Long: `Lists the services and outgoing connections with the highest 95th percentile
(P95) latency across all nodes. The default period is the last hour.`,
		Example: `  signalbox slow
  signalbox slow --last 24h -n 20
  signalbox slow -o json | jq '.[].name'`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			q, err := f.query(time.Now())
			if err != nil {
				return err
			}
			var found []timeseriesapi.FiguresRange
			rows := []timed{}
			for _, q.Scope = range []string{"service", "outgoing"} {
				r, err := c.Figures(ctx, q)
				if err != nil {
					return fmt.Errorf("get statistics: %w", err)
				}
				found, rows = append(found, r), append(rows, timedOf(r)...)
			}
			return a.Show(rows, func(o *screen.Screen) {
				for _, r := range found {
					timeTable(o, r)
				}
			})
		}),
	}
	f.q.By = "slowest"
	cmd.Flags().StringVar(&f.last, "last", "1h", "period to report on, such as 15m or 7d")
	cmd.Flags().IntVarP(&f.q.Limit, "count", "n", 10, "maximum number of rows per table")
	return cmd
}
