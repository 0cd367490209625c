package safekeeping

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/internal/listing"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/internal/ops/backup"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/backupapi"
)

const runPoll = 250 * time.Millisecond

func newBackupRun(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "run NAME", Short: "Run a scheduled backup now and wait for it",
		Long: `Runs a backup schedule on the node that this command connects to. The node writes
a file, reads it back and verifies it, restores it as a test if one is due, and
deletes the schedule's oldest files. Requires the admin role.

The exit code is 1 if any of these steps fails. The backup continues if the
command is interrupted.`,
		Example: `  signalbox backup run nightly`,
		Args:    command.Args(1, 1, "NAME"), ValidArgsFunction: a.completeSchedule,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			before, err := findSchedule(ctx, c, given[0])
			if err != nil {
				return err
			}
			s, err := c.Call(ctx, backupapi.RunBackup, wire.Name{Name: before.Name})
			if err == nil {
				s, err = a.awaitRun(ctx, c, s)
			}
			switch {
			case err != nil:
				return err
			case s.Failures > 0:
				return fmt.Errorf("backup %s failed: %s", s.Name, s.Error)
			case s.Last == nil || before.Last != nil && before.Last.File == s.Last.File:
				return fmt.Errorf("backup %s was canceled because its node stopped; run it again", s.Name)
			}
			return a.showRun(s)
		}),
	}
}

// awaitRun polls a schedule until its current run has ended.
func (a *app) awaitRun(ctx context.Context, c *client.Client, s backupapi.BackupSchedule) (backupapi.BackupSchedule, error) {
	tick := time.NewTicker(runPoll)
	defer tick.Stop()
	for run, phase := s.Running, ""; s.Running != nil && s.Running.Started.Equal(run.Started); {
		if s.Running.Phase != phase && command.IsTerminal(a.Env.Stderr) {
			phase = s.Running.Phase
			a.Note("%s…", phase)
		}
		select {
		case <-ctx.Done():
		case <-tick.C:
		}
		next, err := findSchedule(ctx, c, s.Name)
		if err != nil {
			return s, command.Failf(command.ExitFailed, "the backup was started, but its result is unknown: %w", err).Trying("signalbox backup list")
		}
		s = next
	}
	return s, nil
}

func (a *app) showRun(s backupapi.BackupSchedule) error {
	err := a.Show(s, func(o *screen.Screen) {
		o.Line("Stored %s on %s: revision %d, %s, verified.", screen.Clean(s.Last.File), screen.Clean(s.Connection), s.Last.Revision, screen.FormatBytes(s.Last.Bytes))
		if s.Test != nil && s.Test.File == s.Last.File && s.Test.Error == "" {
			o.Line("The test restore passed.")
		}
	})
	if problems := scheduleProblems(s); err == nil && len(problems) > 0 {
		return fmt.Errorf("backup %s was stored, but: %s", s.Name, strings.Join(problems, "; "))
	}
	return err
}

func newBackupResume(a *app) *cobra.Command {
	var listed listing.Listed
	cmd := &cobra.Command{
		Use: "resume NAME", Short: "Resume a backup schedule after a restore",
		Long: `A restore pauses every backup schedule, so that a test copy of a cluster cannot
delete the original's backups. Resume a schedule once the restored cluster has
replaced the original. If a run was missed, a backup starts immediately.
Requires the admin role.`,
		Example: `  signalbox backup resume nightly`,
		Args:    command.Args(1, 1, "NAME"), ValidArgsFunction: a.completeSchedule,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			if listed.Given() {
				all, err := c.List(ctx, backupapi.ListBackupSchedules, wire.None{})
				if err != nil {
					return err
				}
				paused := slices.ContainsFunc(all, func(s backupapi.BackupSchedule) bool { return s.Name == given[0] && s.Paused })
				if err := listed.Require(paused); err != nil {
					return err
				}
			}
			s, err := c.Call(ctx, backupapi.ResumeBackup, wire.Name{Name: given[0]})
			if err != nil {
				return err
			}
			return a.Show(s, func(o *screen.Screen) { o.Facts(scheduleFacts(s)...) })
		}),
	}
	listed.Register(cmd)
	return cmd
}

// downloaded is the output of backup download.
type downloaded struct {
	Name  string `json:"name"` // at the destination
	File  string `json:"file"`
	Bytes int64  `json:"bytes"`
}

func newBackupDownload(a *app) *cobra.Command {
	var target backup.Target
	cmd := &cobra.Command{
		Use: "download NAME [FILE]", Short: "Download a file of a backup schedule",
		Long: `Downloads one of a schedule's files through the cluster; by default, the newest
verified one. The file stays encrypted. Requires the admin role.`,
		Example: `  signalbox backup download nightly --to cluster.sbx`,
		Args:    command.Args(1, 2, "NAME [FILE]"), ValidArgsFunction: a.completeSchedule,
	}
	cmd.Flags().StringVar(&target.Path, "to", "", "file to write (default: the file's name, in the current directory)")
	_ = cmd.MarkFlagFilename("to")
	cmd.Flags().BoolVar(&target.Force, "force", false, "overwrite an existing file")
	cmd.RunE = a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
		file, err := chooseFile(ctx, c, given[0], given[1:])
		if err != nil {
			return err
		}
		if target.Path == "" {
			target.Path = filepath.Base(file.Name)
		}
		bar := a.startBar("Downloaded")
		written := &backup.Counter{Tell: func(n int64) { bar.show(n, file.Bytes) }}
		target.Fill = func(w io.Writer) error {
			return c.DownloadBackup(ctx, given[0], file.Name, io.MultiWriter(w, written))
		}
		err = backup.Save(target)
		bar.end()
		if errors.Is(err, os.ErrExist) {
			return command.Failf(command.ExitFailed, "%w", err).Trying("choose another name with --to, or add --force to overwrite the file")
		}
		if err != nil {
			return fmt.Errorf("download %s: %w", file.Name, err)
		}
		return a.Show(downloaded{file.Name, target.Path, written.N}, func(o *screen.Screen) {
			o.Line("Downloaded %s: %s.", screen.Clean(target.Path), screen.FormatBytes(written.N))
		})
	})
	return cmd
}

// chooseFile returns the named file of a schedule or, without a name, the newest verified one.
func chooseFile(ctx context.Context, c *client.Client, schedule string, names []string) (backupapi.BackupFile, error) {
	files, err := c.List(ctx, backupapi.ListBackupFiles, wire.Name{Name: schedule})
	if err != nil {
		return backupapi.BackupFile{}, err
	}
	for _, f := range files {
		if slices.Contains(names, f.Name) || len(names) == 0 && !f.Unverified {
			return f, nil
		}
	}
	return backupapi.BackupFile{}, command.Failf(command.ExitNotFound, "backup schedule %s has no %s", schedule, screen.Pick(len(names) == 0, "verified file", "such file")).
		Trying("signalbox backup list")
}
