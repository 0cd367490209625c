package safekeeping

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/odb"
)

func newStorage(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use: "storage", Short: "What the database keeps of the past, and freeing what nothing needs",
		Long: `Shows what the database keeps beside the configuration in force: versions of packages,
the change log, the audit log and runs of jobs, about what they take, and what of them
can go.

What may go is the cluster's retention, set with "signalbox storage keep". Nodes remove
it by themselves, every hour; "signalbox storage free" does it now. As long as nobody
sets anything, both logs go back two years, and runs stay for 90 days. These stay,
whatever is set: the newest 100 revisions, the newest 1,000 entries of the audit log,
and every package that a definition, a revision that can be rolled back to, or a node
needs. "signalbox audit verify" goes on to prove what is left. Needs the role admin.`,
		Example: `  signalbox storage
  signalbox storage keep --history-revisions 1000
  signalbox storage free --dry-run
  signalbox storage free`,
	}
	run := a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
		s, err := c.Storage(ctx)
		if err != nil {
			return fmt.Errorf("look at storage: %w", err)
		}
		return a.Show(s, func(o *screen.Screen) { storageTable(o, s, "CAN GO") })
	})
	return command.Alone(command.Parent(cmd, newStorageKeep(a), newStorageFree(a)), run)
}

func storageTable(o *screen.Screen, s odb.Storage, spare string) {
	kept := map[string]string{
		"packages": "what is needed, and the newest " + limit(s.Retention.PackageVersions, "of each"),
		"history":  limit(s.Retention.HistoryDays, "days") + ", " + limit(s.Retention.HistoryRevisions, "revisions"),
		"audit":    limit(s.Retention.AuditDays, "days"),
		"runs":     limit(s.Retention.RunDays, "days"),
		"once":     "until each key expires",
	}
	var rows [][]screen.Cell
	for _, x := range s.Stored {
		gone := fmt.Sprint(x.Spare)
		if x.SpareBytes > 0 {
			gone += ", " + screen.FormatBytes(x.SpareBytes)
		}
		rows = append(rows, screen.Row(x.What, x.Kept, screen.FormatBytes(x.Bytes), gone, kept[x.What]))
	}
	o.Table([]string{"WHAT", "KEPT", "TAKES ABOUT", spare, "RETENTION"}, rows)
	if s.FileBytes > 0 {
		o.Line("")
		o.Line("The database file has %s; %s of it are free.", screen.FormatBytes(s.FileBytes), screen.FormatBytes(s.FreeBytes))
	}
}

func limit(n int, unit string) string {
	if n == 0 {
		return "any number of " + unit
	}
	return fmt.Sprintf("%d %s", n, unit)
}

func newStorageKeep(a *app) *cobra.Command {
	var set odb.Retention
	cmd := &cobra.Command{
		Use: "keep", Short: "Say how much of the past the database keeps",
		Long: `Sets the cluster's retention; what is not given stays as it is. 0 is no limit. What is
beyond it is removed within an hour, for good: look with "signalbox storage" before, and
make a backup when in doubt.`,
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
	f.IntVar(&set.HistoryDays, "history-days", 0, "days that the change log goes back")
	f.IntVar(&set.HistoryRevisions, "history-revisions", 0, "most revisions in the change log, 100 or more")
	f.IntVar(&set.AuditDays, "audit-days", 0, "days that the audit log goes back, 30 or more")
	f.IntVar(&set.PackageVersions, "package-versions", 0, "newest versions of each package that stay though nothing needs them")
	f.IntVar(&set.RunDays, "run-days", 0, "days that runs of jobs stay")
	cmd.RunE = a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
		s, err := c.Storage(ctx)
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
			return command.Usagef("nothing is set").Trying("signalbox storage keep --history-days 365")
		}
		if err := c.SetRetention(ctx, keep); err != nil {
			return fmt.Errorf("set retention: %w", err)
		}
		if s, err = c.Storage(ctx); err != nil {
			return fmt.Errorf("look at storage: %w", err)
		}
		return a.Show(s, func(o *screen.Screen) { storageTable(o, s, "CAN GO") })
	})
	return cmd
}

func newStorageFree(a *app) *cobra.Command {
	var dry bool
	cmd := &cobra.Command{
		Use: "free", Short: "Remove now what the retention lets go",
		Long: `Removes what "signalbox storage" shows as what can go, in small steps: changes go on
meanwhile. What is removed of a log is checked first; a log that was tampered with is
left as it is. A SQLite file becomes smaller, a server reuses the space.`,
		Example: `  signalbox storage free --dry-run
  signalbox storage free`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			look, head := c.FreeStorage, "REMOVED"
			if dry {
				look, head = c.Storage, "WOULD GO"
			}
			s, err := look(ctx)
			if err != nil {
				return fmt.Errorf("free storage: %w", err)
			}
			return a.Show(s, func(o *screen.Screen) { storageTable(o, s, head) })
		}),
	}
	cmd.Flags().BoolVar(&dry, "dry-run", false, "only show what would be removed")
	return cmd
}
