package safekeeping

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/odb"
)

func newODBSalvage(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use: "salvage", Short: "Recover the readable data of a damaged database",
		Long: `Replaces a damaged SQLite ODB, or the only replica of a replicated ODB, with a
copy of all its readable rows, and lists what was lost. Run it on the host of
the stopped node. It needs disk space for the copy, and retains the damaged
files unchanged. If it is interrupted, run it again.

If ctx.once records or the positions of sources were lost, the cluster starts
paused until you run "signalbox resume --all".`,
		Example: `  signalbox odb salvage --dry-run --dir /var/lib/signalbox
  signalbox odb salvage --dir /var/lib/signalbox`,
		Args: command.NoArgs,
	}
	dryRun := cmd.Flags().Bool("dry-run", false, "show what would be lost without changing anything")
	survivor := cmd.Flags().Bool("last-survivor", false, "continue from this damaged replica because all other nodes are permanently lost")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if len(a.Flags.URLs) > 0 {
			return command.Usagef("salvage works only on the host of a stopped node; use --dir instead of --url")
		}
		s, err := a.stoppedODB()
		if err != nil {
			return err
		}
		defer a.HandOver(a.NodeDir())
		salvage := s.Salvage
		if *survivor {
			salvage = s.SalvageSurvivor
		}
		report, err := salvage(cmd.Context(), *dryRun)
		if err = errors.Join(err, s.Close()); err != nil {
			return fmt.Errorf("salvage the ODB: %w", err)
		}
		return a.Show(report, func(o *screen.Screen) { showSalvage(o, report) })
	}
	return cmd
}

func showSalvage(o *screen.Screen, r odb.SalvageReport) {
	if r.Intact {
		o.Line("No damage was found in %s. Nothing was changed.", r.Where)
		return
	}
	if r.Retained == "" {
		o.Line("Dry run: nothing was changed. A salvage would have this result:")
	}
	o.Line("Copied %d rows%s from %s.", r.Rows, screen.Pick(r.Replayed > 0, fmt.Sprintf(" and %d log entries", r.Replayed), ""), r.Where)
	if len(r.Tables) == 0 && !r.RecentLost {
		o.Line("No data was lost.")
	}
	showLosses(o, r)
	o.Line("")
	for _, note := range r.Notes {
		o.Line("%s", note)
	}
	if r.Paused {
		o.Line(`The cluster starts paused, because work could be repeated. Review it with "signalbox resume", then run "signalbox resume --all".`)
	}
	if r.Retained != "" {
		o.Line("The damaged files and the full report are in %s.", r.Retained)
		o.Line("Check the disk, start the node and create a backup.")
	}
}

func showLosses(o *screen.Screen, r odb.SalvageReport) {
	var tables, channels [][]screen.Cell
	for _, t := range r.Tables {
		lost := fmt.Sprint(t.Lost)
		switch {
		case t.Rebuilt:
			lost = "none (rebuilt)"
		case !t.Exact:
			lost = screen.Pick(t.Lost > 0, "at least "+lost, "unknown")
		}
		tables = append(tables, screen.Row(t.Table, fmt.Sprint(t.Copied), lost))
	}
	for _, c := range r.Channels {
		channels = append(channels, screen.Row(cmp.Or(c.Name, c.ID), fmt.Sprint(c.Messages), fmt.Sprint(c.DeadLetters), fmt.Sprint(c.Positions)))
	}
	if len(tables) > 0 {
		o.Line("")
		o.Table([]string{"TABLE", "ROWS COPIED", "ROWS LOST"}, tables)
	}
	if len(channels) > 0 {
		o.Line("")
		o.Table([]string{"CHANNEL", "MESSAGES LOST", "DEAD LETTERS LOST", "POSITIONS LOST"}, channels)
	}
}
