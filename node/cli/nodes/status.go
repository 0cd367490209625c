package nodes

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/statusapi"
)

func newStatus(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "status", Short: "Show a summary of the cluster's health",
		Long: `Shows how many nodes are up and whether they run the latest revision, the state
of the database, the scheduler leader, channel traffic on all nodes in the last
minute, and the most recent change and backup.

The health is ok, warning or critical, followed by the findings of the alert
rules. It does not affect the exit code.

It also lists the progress of files that are processed in batches, every remote
system (partner) that is down, and every definition that a node could not apply,
with the reason.`,
		Example: `  signalbox status
  signalbox status --dir /var/lib/signalbox
  signalbox status -o json | jq .level
  signalbox status -o json | jq .health.state`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			s, err := c.Call(ctx, statusapi.GetStatus, wire.None{})
			if err != nil {
				return fmt.Errorf("get status: %w", err)
			}
			var problems []statusapi.NodeProblem
			if s.Problems > 0 && a.Flags.Output == command.OutputTable {
				if problems, err = c.List(ctx, statusapi.ListProblems, wire.None{}); err != nil {
					return fmt.Errorf("list problems: %w", err)
				}
			}
			return a.Show(s, func(o *screen.Screen) { statusTable(o, s, problems) })
		}),
	}
}

func statusTable(o *screen.Screen, s statusapi.Status, problems []statusapi.NodeProblem) {
	o.Facts(
		[2]string{"cluster", s.Cluster},
		[2]string{"revision", revisionText(s)},
		[2]string{"nodes", fmt.Sprintf("%d up, %d down, %d unknown", s.Nodes.Up, s.Nodes.Down, s.Nodes.Unknown)},
		[2]string{"database", partText(s.ODB)},
	)
	if p := s.Pause; p != nil {
		o.Facts([2]string{"paused  ", fmt.Sprintf("%s waiting since %s; review with: signalbox resume", screen.Plural(p.Waiting, "item"), screen.LocalTime(p.Since))})
	}
	if g := s.ODBGroup; g != nil {
		o.Columns([][]screen.Cell{{screen.Styled(screen.Dim, "replicas"), screen.Styled(command.ODBStyle(*g), command.ODBPromise(*g, s.Revision))}})
	}
	o.Facts([2]string{"leader  ", leaderText(s)})
	if s.Redis != nil {
		o.Facts([2]string{"redis   ", partText(*s.Redis)})
	}
	if f := s.Floating; f != nil {
		o.Facts([2]string{"address ", f.Address + screen.Pick(f.Node == "", ", not held by any node", ", on "+f.Node)})
	}
	o.Facts(
		[2]string{"requests", requestsText(s.Requests)},
		[2]string{"problems", fmt.Sprint(s.Problems)},
		[2]string{"version ", s.Version},
		[2]string{"change  ", changeText(s.LastChange)},
		[2]string{"backup  ", backupText(s)},
	)
	for _, c := range s.ConnectionsDown {
		o.Facts([2]string{"partner ", downText(c)})
	}
	for _, c := range s.ChannelsIdle {
		o.Facts([2]string{"channel ", idleText(c)})
	}
	for _, f := range s.Files {
		o.Facts([2]string{"file    ", progressText(f)})
	}
	for _, w := range s.Warnings {
		o.Facts([2]string{"warning ", w})
	}
	healthTable(o, s.Health)
	if len(problems) == 0 {
		return
	}
	o.Line("")
	var rows [][]screen.Cell
	for _, p := range mergeServices(problems) {
		rows = append(rows, screen.Row(p.Node, p.Kind, p.Name, screen.Styled(screen.Red, p.Reason)))
	}
	o.Table([]string{"NODE", "KIND", "NAME", "PROBLEM"}, rows)
}

// mergeServices combines the services that a node cannot run for the same reason, as those of one package do.
func mergeServices(problems []statusapi.NodeProblem) (merged []statusapi.NodeProblem) {
	first, more := map[[2]string]int{}, map[int]int{}
	for _, p := range problems {
		if p.Kind == "service" {
			key := [2]string{p.Node, p.Reason}
			if i, seen := first[key]; seen {
				more[i]++
				continue
			}
			first[key] = len(merged)
		}
		merged = append(merged, p)
	}
	for i, n := range more {
		merged[i].Name += fmt.Sprintf(" and %d more", n)
	}
	return merged
}

// revisionText says where the revision is in force: of a node that does not answer
// nobody knows.
func revisionText(s statusapi.Status) string {
	all := s.Nodes.Up + s.Nodes.Down + s.Nodes.Unknown
	switch {
	case !s.Level:
		return fmt.Sprintf("%d, not yet on every node", s.Revision)
	case s.Nodes.Up < all:
		return fmt.Sprintf("%d, on %d of %s", s.Revision, s.Nodes.Up, screen.Plural(all, "node"))
	}
	return fmt.Sprintf("%d, on every node", s.Revision)
}

func requestsText(r *statusapi.Requests) string {
	if r == nil {
		return "unknown"
	}
	text := fmt.Sprintf("%.1f/s, %d failed, %d rejected, p99 %.1f ms in the last minute", r.Recent.PerSecond, r.Recent.Errors, r.Recent.Refused, r.Recent.P99MS)
	if len(r.Coverage.Missing) > 0 {
		text += fmt.Sprintf(" (%d of %d nodes; no response from %s)", r.Coverage.Nodes, r.Coverage.Of, strings.Join(r.Coverage.Missing, ", "))
	}
	return text
}

func progressText(f channelapi.FileProgress) string {
	read := ""
	if f.Read > 0 {
		read = fmt.Sprintf("%d%% of ", 100*f.Read/f.Size)
	}
	return fmt.Sprintf("%s: %s%s, %s, %d rejected (channel %s on %s)",
		f.File, read, screen.FormatBytes(f.Size), screen.Plural(f.Records, "record"), f.Rejected, f.Channel, f.Node)
}

func downText(c connectionapi.Connection) string {
	text := fmt.Sprintf("%s has been down since %s", c.Name, screen.LocalTime(c.Since))
	if len(c.DownOn) > 0 {
		text += " on " + strings.Join(c.DownOn, ", ")
	}
	return text + screen.Pick(c.Error == "", "", ": "+c.Error)
}

func changeText(c *statusapi.LastChange) string {
	if c == nil {
		return "unknown"
	}
	return fmt.Sprintf("%s, by %s%s", screen.LocalTime(c.At), c.By, screen.Pick(c.Reason == "", "", ": "+c.Reason))
}

func backupText(s statusapi.Status) string {
	b := s.LastBackup
	if b == nil {
		return screen.Pick(s.ODB.State == "up" || s.ODB.State == "read-only", "never", "unknown because the database is "+s.ODB.State)
	}
	return fmt.Sprintf("%s, revision %d%s%s", screen.LocalTime(b.At), b.Revision, screen.Pick(b.By == "", "", ", by "+b.By), screen.Pick(b.Bytes == 0, "", ", "+screen.FormatBytes(b.Bytes)))
}

// leaderText names the node that schedules.
func leaderText(s statusapi.Status) string {
	if s.Leader == "" {
		return "none: jobs are waiting"
	}
	text := fmt.Sprintf("%s, term %d", s.Leader, s.Term)
	if !s.LastTick.IsZero() {
		text += ", last checked for due jobs at " + screen.LocalTime(s.LastTick)
	}
	return text
}

func partText(p statusapi.Part) string {
	s := fmt.Sprintf("%s, %s since %s", p.Kind, p.State, screen.LocalTime(p.Since))
	if p.Where != "" {
		s += " (" + p.Where + ")"
	}
	if p.Error != "" {
		s += ": " + p.Error
	}
	return s
}
