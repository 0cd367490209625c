package safekeeping

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/backupapi"
)

// listedSchedule is one item of the output of backup list.
type listedSchedule struct {
	backupapi.BackupSchedule
	Files     []backupapi.BackupFile `json:"files"`
	ListError string                 `json:"list_error,omitempty"`
}

func (a *app) completeSchedule(cmd *cobra.Command, given []string, prefix string) ([]string, cobra.ShellCompDirective) {
	return a.CompleteDefinition(cmd, append([]string{"backup"}, given...), prefix)
}

// findSchedule returns the current state of a schedule.
func findSchedule(ctx context.Context, c *client.Client, name string) (backupapi.BackupSchedule, error) {
	all, err := c.List(ctx, backupapi.ListBackupSchedules, wire.None{})
	if err != nil {
		return backupapi.BackupSchedule{}, fmt.Errorf("list backup schedules: %w", err)
	}
	i := slices.IndexFunc(all, func(s backupapi.BackupSchedule) bool { return s.Name == name })
	if i < 0 {
		return backupapi.BackupSchedule{}, command.Failf(command.ExitNotFound, "backup schedule %q not found", name).Trying("signalbox backup list")
	}
	return all[i], nil
}

func newBackupList(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "list [NAME]", Short: "List backup schedules and their stored files",
		Long: `Shows the state of each backup schedule and lists its files at the destination,
newest first. Requires the admin role. The exit code is 1 if a destination
cannot be listed.

A schedule is a definition of the kind backup. It writes to an outgoing
connection of type folder, sftp, ftp, smb or s3; "signalbox kinds backup" describes
its fields.`,
		Example: `  signalbox backup list
  signalbox backup list nightly -o json | jq -r '.[0].files[0].name'`,
		Args: command.Args(0, 1, "[NAME]"), ValidArgsFunction: a.completeSchedule,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			schedules, err := selectSchedules(ctx, c, given)
			if err != nil {
				return err
			}
			listed, failures := []listedSchedule{}, error(nil)
			for _, s := range schedules {
				files, err := c.List(ctx, backupapi.ListBackupFiles, wire.Name{Name: s.Name})
				item := listedSchedule{BackupSchedule: s, Files: append([]backupapi.BackupFile{}, files...)}
				if err != nil {
					item.ListError = err.Error()
					failures = errors.Join(failures, command.Failf(command.ExitFailed, "list the files of %s: %s", s.Name, item.ListError))
				}
				listed = append(listed, item)
			}
			return errors.Join(a.Show(listed, func(o *screen.Screen) { showSchedules(o, listed) }), failures)
		}),
	}
}

func selectSchedules(ctx context.Context, c *client.Client, names []string) ([]backupapi.BackupSchedule, error) {
	if len(names) == 0 {
		return c.List(ctx, backupapi.ListBackupSchedules, wire.None{})
	}
	s, err := findSchedule(ctx, c, names[0])
	return []backupapi.BackupSchedule{s}, err
}

func showSchedules(o *screen.Screen, all []listedSchedule) {
	if len(all) == 0 {
		o.Line("No backup schedules. To create one, see: signalbox backup list --help")
	}
	for i, s := range all {
		if i > 0 {
			o.Line("")
		}
		o.Facts(scheduleFacts(s.BackupSchedule)...)
		var rows [][]screen.Cell
		for _, f := range s.Files {
			rows = append(rows, screen.Row(f.Name, screen.LocalTime(f.MadeAt), screen.FormatBytes(f.Bytes)+screen.Pick(f.Unverified, " (not verified)", "")))
		}
		if len(rows) > 0 {
			o.Line("")
			o.Table([]string{"FILE", "CREATED", "SIZE"}, rows)
		}
	}
}

func scheduleFacts(s backupapi.BackupSchedule) [][2]string {
	next, last, test := screen.LocalTime(s.Next), "never", "never"
	switch {
	case s.Running != nil:
		next = fmt.Sprintf("in progress on %s (%s)", s.Running.Node, s.Running.Phase)
	case s.Paused:
		next = "paused after a restore; see signalbox backup resume --help"
		last = "none recorded before the restored backup"
	case !s.Enabled:
		next = "disabled"
	}
	if s.Last != nil {
		last = screen.LocalTime(s.Last.At) + ", verified"
	}
	if s.Test != nil {
		test = screen.LocalTime(s.Test.At) + ", " + screen.Pick(s.Test.Error == "", "passed", screen.Pick(s.Test.Skipped, "skipped", "failed"))
	}
	facts := [][2]string{
		{"schedule", fmt.Sprintf("%s (%s %s, retains %d)", s.Name, s.Cron, s.Zone, s.Keep)},
		{"destination", s.Connection + screen.Pick(s.Path == "", "", ", folder "+s.Path)},
		{"next backup", next},
		{"last backup", last},
		{"test restore", test},
	}
	for _, problem := range scheduleProblems(s) {
		facts = append(facts, [2]string{"problem", problem})
	}
	return facts
}

// scheduleProblems returns the errors among a schedule's latest results.
func scheduleProblems(s backupapi.BackupSchedule) (all []string) {
	if s.Error != "" {
		all = append(all, s.Error)
	}
	if s.Test != nil && s.Test.Error != "" {
		all = append(all, s.Test.Error)
	}
	if s.Last != nil && s.Last.Warning != "" {
		all = append(all, s.Last.Warning)
	}
	return all
}
