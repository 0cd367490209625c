package safekeeping

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/odb"
)

func newStorage(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use: "storage", Short: "Show database storage usage and manage retention",
		Long: `Shows the data in the database (package versions, the change log, the audit log,
job and workflow runs, undelivered messages, dead letters and deduplication
IDs), its approximate size, and how much of it can be removed. Requires the
admin role.

Set the retention policy with "signalbox storage keep". By default, both logs
are retained for two years and finished runs for 90 days. Nodes remove expired
data every hour; "signalbox storage free" removes it immediately.

The following are always retained: the latest 100 revisions, the latest 1,000
audit log entries, and every package needed by a definition, a node, an
unfinished workflow run, or a revision that you can roll back to.
"signalbox audit verify" can still verify the remaining entries.`,
		Example: `  signalbox storage
  signalbox storage keep --history-revisions 1000
  signalbox storage free --dry-run
  signalbox storage free`,
	}
	run := a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
		s, err := c.Call(ctx, placementapi.ShowStorage, wire.None{})
		if err != nil {
			return fmt.Errorf("get storage usage: %w", err)
		}
		return a.Show(s, func(o *screen.Screen) { storageTable(o, s, "REMOVABLE") })
	})
	return command.Alone(command.Parent(cmd, newStorageKeep(a), newStorageFree(a)), run)
}

func storageTable(o *screen.Screen, s odb.Storage, spare string) {
	kept := map[string]string{
		"packages": "versions in use, plus " + limit(s.Retention.PackageVersions, "recent versions per package"),
		"history":  limit(s.Retention.HistoryDays, "days") + ", " + limit(s.Retention.HistoryRevisions, "revisions"),
		"audit":    limit(s.Retention.AuditDays, "days"),
		"runs":     limit(s.Retention.RunDays, "days"),
		"once":     "until each key expires",

		"messages":          "until delivered or purged; see signalbox topics",
		"dead letters":      "until resent or discarded",
		"deduplication IDs": "for the subscription's topic.deduplicate",
		"workflow runs":     "until finished, then " + limit(s.Retention.RunDays, "days"),
	}
	var rows [][]screen.Cell
	for _, x := range slices.Concat(s.Stored, s.Messages) {
		gone := fmt.Sprint(x.Spare)
		if x.SpareBytes > 0 {
			gone += ", " + screen.FormatBytes(x.SpareBytes)
		}
		rows = append(rows, screen.Row(x.What, x.Kept, screen.FormatBytes(x.Bytes), gone, kept[x.What]))
	}
	o.Table([]string{"DATA", "COUNT", "APPROX. SIZE", spare, "RETENTION"}, rows)
	if s.FileBytes > 0 {
		o.Line("")
		o.Line("The database file is %s, of which %s is free.", screen.FormatBytes(s.FileBytes), screen.FormatBytes(s.FreeBytes))
	}
}

func limit(n int, unit string) string {
	if n == 0 {
		return "unlimited " + unit
	}
	return fmt.Sprintf("%d %s", n, unit)
}

func newStorageKeep(a *app) *cobra.Command {
	var set odb.Retention
	cmd := &cobra.Command{
		Use: "keep", Short: "Set the retention policy",
		Long: `Sets the cluster's retention policy. Limits that you do not specify are
unchanged, and 0 means unlimited. Data beyond the limits is permanently removed
within an hour, so check "signalbox storage" first and create a backup if in
doubt.`,
		Example: `  signalbox storage keep --history-days 365 --audit-days 365
  signalbox storage keep --history-revisions 1000 --package-versions 5
  signalbox storage keep --audit-days 0`,
		Args: command.NoArgs,
	}
	f := cmd.Flags()
	fields := map[string]func(*odb.Retention) *int{
		"history-days":      func(r *odb.Retention) *int { return &r.HistoryDays },
		"history-revisions": func(r *odb.Retention) *int { return &r.HistoryRevisions },
		"audit-days":        func(r *odb.Retention) *int { return &r.AuditDays },
		"package-versions":  func(r *odb.Retention) *int { return &r.PackageVersions },
		"run-days":          func(r *odb.Retention) *int { return &r.RunDays },
	}
	f.IntVar(&set.HistoryDays, "history-days", 0, "days to retain the change log")
	f.IntVar(&set.HistoryRevisions, "history-revisions", 0, "maximum number of revisions in the change log, at least 100")
	f.IntVar(&set.AuditDays, "audit-days", 0, "days to retain the audit log, at least 30")
	f.IntVar(&set.PackageVersions, "package-versions", 0, "number of recent versions of each package to retain even if unused")
	f.IntVar(&set.RunDays, "run-days", 0, "days to retain finished runs of jobs and workflows")
	cmd.RunE = a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
		s, err := c.Call(ctx, placementapi.ShowStorage, wire.None{})
		if err != nil {
			return fmt.Errorf("read retention: %w", err)
		}
		keep, given := s.Retention, false
		for name, field := range fields {
			if f.Changed(name) {
				*field(&keep), given = *field(&set), true
			}
		}
		if !given {
			return command.Usagef("no retention limit specified").Trying("signalbox storage keep --history-days 365")
		}
		if err := c.SetRetention(ctx, keep); err != nil {
			return fmt.Errorf("set retention: %w", err)
		}
		if s, err = c.Call(ctx, placementapi.ShowStorage, wire.None{}); err != nil {
			return fmt.Errorf("get storage usage: %w", err)
		}
		return a.Show(s, func(o *screen.Screen) { storageTable(o, s, "REMOVABLE") })
	})
	return cmd
}

func newStorageFree(a *app) *cobra.Command {
	var dry bool
	cmd := &cobra.Command{
		Use: "free", Short: "Remove expired data now",
		Long: `Removes the data that "signalbox storage" reports as removable. It works in
small batches, so configuration changes are not blocked. Log entries are
verified before removal, and a log that was tampered with is left untouched. A
SQLite file shrinks; a database server reuses the freed space.`,
		Example: `  signalbox storage free --dry-run
  signalbox storage free`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			op, head := placementapi.FreeStorage, "REMOVED"
			if dry {
				op, head = placementapi.ShowStorage, "REMOVABLE"
			}
			s, err := c.Call(ctx, op, wire.None{})
			if err != nil {
				return fmt.Errorf("free storage: %w", err)
			}
			return a.Show(s, func(o *screen.Screen) { storageTable(o, s, head) })
		}),
	}
	cmd.Flags().BoolVar(&dry, "dry-run", false, "show what would be removed without removing it")
	return cmd
}
