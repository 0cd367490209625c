package safekeeping

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/internal/ops/recovery"
	"signalbox.internal/node/internal/storage/placement"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/odb"
)

func newODB(a *app) *cobra.Command {
	return command.Parent(&cobra.Command{
		Use: "odb", Short: "Check, migrate, move and recover the operational database",
		Long: `Manages the operational database (ODB). If the node is running, "check" and
"copy" go through its admin API. If it is stopped, they use its data directory
(--dir).`,
		Example: `  signalbox odb check
  signalbox odb copy --to postgres://signalbox:PASSWORD@db1/signalbox`,
	}, newODBCheck(a), newODBMigrate(a), newODBCopy(a), newODBReopen(a), newODBAccept(a), newODBGroup(a), newODBRepair(a), newODBRescue(a), newODBSalvage(a))
}

// odbFlag adds --odb, for a database without a node.
func odbFlag(cmd *cobra.Command) *string {
	return cmd.Flags().String("odb", "", "DSN of the database to use instead of a node's")
}

// onODB runs one of two bodies: over the admin API when a node runs, else on the
// folder of one that is stopped.
func (a *app) onODB(live func(*client.Client) error, stopped func(*placement.Stopped) error) error {
	box := len(a.Flags.URLs) == 0 && (a.Flags.Dir != "" || a.Getenv("SIGNALBOX_URL") == "")
	if box && command.IsDir(a.NodeDir()) {
		s, err := a.stoppedODB()
		if err == nil {
			return errors.Join(stopped(s), s.Close())
		}
		if !errors.Is(err, placement.ErrRunning) {
			return err
		}
	}
	c, err := a.Connect()
	if err != nil {
		return err
	}
	defer c.Close()
	return live(c)
}

func (a *app) stoppedODB() (*placement.Stopped, error) {
	cfg, _, err := a.LoadConfig(nil)
	if err != nil {
		return nil, err
	}
	stopped, err := placement.OpenStopped(cfg, command.NewLogger(a.Env.Stderr, "warn", cfg.LogFormat))
	if err != nil {
		return nil, err
	}
	stopped.Remembering = recovery.RememberingSources
	return stopped, nil
}

func newODBCheck(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use: "check", Short: "Check the database's health and integrity",
		Long: `Checks the ODB without modifying it: its location, connectivity and latency,
version, settings and tables, the integrity of the change log and audit log, and
the consistency of references, claims and packages. Each finding has the level
ok, warning or fault, and a suggested action. The exit code is 1 if any finding
is a fault.

On a running cluster with a replicated ODB, it also compares all replicas and
names each one that differs, with its tables. Writes continue meanwhile.

With --odb, you can check any database, even before a node uses it.`,
		Example: `  signalbox odb check
  signalbox odb check --odb postgres://signalbox:PASSWORD@db1/signalbox
  signalbox odb check -o json | jq '.findings[] | select(.level != "ok")'`,
		Args: command.NoArgs,
	}
	dsn := odbFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		ctx := cmd.Context()
		if *dsn != "" {
			return a.checkDSN(ctx, *dsn)
		}
		return a.onODB(func(c *client.Client) error {
			report, err := c.Call(ctx, placementapi.CheckODB, wire.None{})
			if err != nil {
				return fmt.Errorf("check ODB: %w", err)
			}
			return a.showCheck(report)
		}, func(s *placement.Stopped) error {
			report, err := s.Check(ctx)
			if err != nil {
				return err
			}
			return a.showCheck(report)
		})
	}
	return cmd
}

func (a *app) checkDSN(ctx context.Context, dsn string) error {
	report, err := placement.Check(ctx, dsn, command.NewLogger(a.Env.Stderr, "warn", "text"))
	if err != nil {
		return command.Usagef("%w", err)
	}
	return a.showCheck(report)
}

func (a *app) showCheck(r odb.CheckReport) error {
	err := a.Show(r, func(o *screen.Screen) {
		o.Facts(
			[2]string{"database", r.Kind + " at " + r.Where},
			[2]string{"version", r.Version},
			[2]string{"revision", fmt.Sprint(r.Revision)},
		)
		o.Line("")
		var rows [][]screen.Cell
		styles := map[string]screen.Style{odb.FindingWarning: screen.Yellow, odb.FindingFault: screen.Red}
		for _, f := range r.Findings {
			rows = append(rows, screen.Row(screen.Styled(styles[f.Level], f.Level), f.Check, f.Message, f.Do))
		}
		o.Table([]string{"LEVEL", "CHECK", "RESULT", "REMEDY"}, rows)
	})
	if err == nil && r.Worst() == odb.FindingFault {
		err = command.Failf(command.ExitFailed, "the database check found errors")
	}
	return err
}

func newODBMigrate(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use: "migrate", Short: "Migrate the database schema",
		Long: `Migrates the ODB to the current schema. Nodes do this automatically at startup;
use this command to migrate in advance, or as a database user that has
permission to create tables. Requires a stopped node (--dir) or --odb. With
--plan, only lists the pending migrations.`,
		Example: `  signalbox odb migrate --plan --dir /var/lib/signalbox
  signalbox odb migrate --odb postgres://owner:PASSWORD@db1/signalbox`,
		Args: command.NoArgs,
	}
	dsn := odbFlag(cmd)
	plan := cmd.Flags().Bool("plan", false, "list pending migrations without applying them")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if *dsn != "" {
			return a.migrate(cmd.Context(), *dsn, *plan)
		}
		s, err := a.stoppedODB()
		if err != nil {
			return err
		}
		at, err := s.DSN(cmd.Context())
		if err == nil {
			err = a.migrate(cmd.Context(), at, *plan)
		}
		return errors.Join(err, s.Close())
	}
	return cmd
}

func (a *app) migrate(ctx context.Context, dsn string, plan bool) error {
	m, err := placement.Migrate(ctx, dsn, plan, command.NewLogger(a.Env.Stderr, "warn", "text"))
	if err != nil {
		return err
	}
	return a.Show(m, func(o *screen.Screen) {
		switch {
		case m.Applied:
			o.Line("The schema is now at version %d (previously %d).", m.Latest, m.Schema)
		case len(m.Steps) == 0:
			o.Line("The schema is up to date at version %d.", m.Schema)
		default:
			o.Line("The schema is at version %d; %s to reach version %d:", m.Schema, screen.Plural(len(m.Steps), "step"), m.Latest)
			for _, name := range m.Steps {
				o.Line("  %s", name)
			}
		}
	})
}

func newODBCopy(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use: "copy --to DSN", Short: "Move the ODB to another database",
		Long: `Moves the ODB to an empty database of any supported type. The command creates
the tables, copies all data, compares row counts and checksums, and then
switches over. A failure before the switch leaves everything unchanged.

Nodes keep serving traffic and switch to the new database automatically within a
second, or when they restart. Configuration changes are delayed for a few
seconds during the move. With a large backlog of messages the move takes longer,
and changes and new messages are rejected until it has finished.

Afterwards, the old database rejects changes. Delete it when you no longer need
it, or make it writable again with "signalbox odb reopen".`,
		Example: `  signalbox odb copy --to postgres://signalbox:PASSWORD@db1/signalbox
  signalbox odb copy --to-env NEW_ODB --dir /var/lib/signalbox
  signalbox odb copy --to replicated
  signalbox odb copy --to sqlite:odb.sqlite`,
		Args: command.NoArgs,
	}
	to := cmd.Flags().String("to", "", "DSN of the new, empty database; a relative path is resolved against the data directory")
	toEnv := cmd.Flags().String("to-env", "", "environment variable that contains the DSN, to hide the password from other users")
	cmd.MarkFlagsMutuallyExclusive("to", "to-env")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		dsn := *to
		if *toEnv != "" {
			dsn = a.Getenv(*toEnv)
		}
		if dsn == "" {
			return command.Usagef("no target database specified").Trying("signalbox odb copy --to postgres://USER:PASSWORD@HOST/DATABASE")
		}
		target, err := odb.ParseDSN(dsn)
		if err != nil {
			return command.Usagef("the DSN in --to %w", err)
		}
		return a.copyODB(cmd.Context(), dsn, target)
	}
	return cmd
}

func (a *app) copyODB(ctx context.Context, dsn string, target odb.DSN) error {
	last := time.Now()
	progress := func(s placementapi.CopyStep) {
		if s.Phase != "copy" || time.Since(last) > time.Second {
			a.Note("%s%s", s.Phase, screen.Pick(s.Rows > 0, fmt.Sprintf(" %d rows", s.Rows), ""))
			last = time.Now()
		}
	}
	var done placementapi.CopiedODB
	err := a.onODB(func(c *client.Client) (err error) {
		done, err = c.CopyODB(ctx, dsn, progress)
		return err
	}, func(s *placement.Stopped) (err error) {
		done, err = s.Copy(ctx, dsn, progress)
		return err
	})
	if err != nil {
		where := target.Kind + " " + target.Where()
		if target.Kind == odb.Replicated {
			where = "the nodes"
		}
		return fmt.Errorf("copy ODB to %s: %w", where, err)
	}
	return a.Show(done, func(o *screen.Screen) {
		if target.Kind == odb.Replicated {
			o.Line("The ODB is now replicated across the nodes. This node has a replica; the others receive theirs when they switch over.")
		} else {
			o.Line("The ODB is now at %s.", done.To)
		}
		o.Line("")
		o.Facts(
			[2]string{"revision", fmt.Sprint(done.Revision)},
			[2]string{"rows", fmt.Sprintf("%d in %d tables, counts and checksums compared", done.Rows, len(done.Tables))},
			[2]string{"changes blocked", (time.Duration(done.FrozenMS) * time.Millisecond).String()},
			[2]string{"this node", screen.Pick(done.Followed, "switched", "will switch as soon as possible")},
			[2]string{"old database", done.From + " no longer accepts changes"},
		)
	})
}

func newODBReopen(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use: "reopen --odb DSN", Short: "Make the old database writable again after a move",
		Long: `Makes the source database of "signalbox odb copy" writable again, in the state
it had at the time of the move. It does not contain changes made in the new
database since then. Nodes use it again if the odb setting in their node.toml
points to it.

To move back without losing changes, copy the new database to an empty one
instead.`,
		Example: `  signalbox odb reopen --odb sqlite:/var/lib/signalbox/odb.sqlite --yes`,
		Args:    command.NoArgs,
	}
	dsn := odbFlag(cmd)
	yes := cmd.Flags().Bool("yes", false, "confirm the operation")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if *dsn == "" {
			return command.Usagef("--odb is required: the DSN of the old database")
		}
		if !*yes {
			return command.Usagef("this database does not contain the changes made since the move; add --yes to confirm")
		}
		if err := placement.Reopen(cmd.Context(), *dsn, command.NewLogger(a.Env.Stderr, "warn", "text")); err != nil {
			return err
		}
		a.Note("The database accepts changes again.")
		return nil
	}
	return cmd
}
