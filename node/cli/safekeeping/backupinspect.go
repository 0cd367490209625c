package safekeeping

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/internal/ops/autobackup"
	"signalbox.internal/node/internal/ops/backup"
	"signalbox.internal/node/internal/ops/recovery"
	"signalbox.internal/node/wire/backupapi"
	"signalbox.internal/odb"
)

// inspected is what backup inspect tells scripts.
type inspected struct {
	File   string `json:"file"`
	Bytes  int64  `json:"bytes"`
	SHA256 string `json:"sha256"` // of the file
	backup.Summary

	Missing []backupapi.MissingPackage `json:"missing,omitempty"` // code that its services need and that is not in it
}

func newBackupInspect(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use: "inspect FILE", Short: "Verify a backup and show its metadata",
		Long: `Reads and verifies an entire backup, and shows its cluster and revision, and
when, where and by whom it was created. The command changes nothing and does not
display the backed-up data.

A file that passes can be restored. If the code of a service is missing, that
service would not run after a restore, and the exit code is 1. So it is if the
backup lacks the SQLite databases of a node.`,
		Example: `  signalbox backup inspect cluster.sbx
  signalbox backup inspect cluster.sbx --passphrase-file /root/passphrase -o json | jq .revision`,
		Args: command.Args(1, 1, "FILE"),
	}
	phrase := a.addPassphrase(cmd)
	cmd.RunE = func(cmd *cobra.Command, given []string) error {
		f, err := os.Open(given[0])
		if err != nil {
			return command.FileError(given[0], err)
		}
		defer f.Close() //nolint:errcheck // nothing was written
		secret, err := phrase.forOpening()
		if err != nil {
			return err
		}
		info, err := f.Stat()
		if err != nil {
			return command.FileError(given[0], err)
		}
		bar := a.startBar("Verified")
		sum := sha256.New()
		read := &backup.Counter{Tell: func(n int64) { bar.show(n, info.Size()) }}
		found, lost, err := recovery.Verify(cmd.Context(), io.TeeReader(f, io.MultiWriter(sum, read)), secret)
		bar.end()
		if err != nil {
			return fileFault(fmt.Errorf("read backup %s: %w", given[0], err))
		}
		result := inspected{given[0], read.N, hex.EncodeToString(sum.Sum(nil)), found, backupapi.NewMissing(lost)}
		if err := a.Show(result, func(o *screen.Screen) { inspectTable(o, result) }); err != nil {
			return err
		}
		return incomplete(given[0], lost, found.OmittedDatabases)
	}
	return cmd
}

// incomplete is the error of a backup that lacks code or databases; nil when it has all.
func incomplete(file string, lost []odb.Package, omittedDatabases string) error {
	switch {
	case len(lost) > 0:
		return command.Failf(command.ExitFailed, "%s is missing code, so these services would not run after a restore: %s", file, odb.LostCode(lost)).
			Trying("redeploy the services, then create a new backup")
	case omittedDatabases != "":
		return command.Failf(command.ExitFailed, "%s can be restored, but lacks SQLite databases: %s", file, screen.Clean(omittedDatabases)).
			Trying("resolve the cause, then create a new backup")
	}
	return nil
}

func inspectTable(o *screen.Screen, b inspected) {
	o.Line("%s is %s.", b.File, screen.Pick(len(b.Missing) == 0 && b.OmittedDatabases == "", "complete", "readable but incomplete"))
	o.Line("")
	o.Facts(
		[2]string{"cluster", b.Cluster},
		[2]string{"revision", fmt.Sprint(b.Revision)},
		[2]string{"created", screen.LocalTime(b.MadeAt)},
		[2]string{"by", screen.Pick(b.By == "", "- (the node was stopped)", b.By)},
		[2]string{"node", b.Node + ", " + b.Version},
		[2]string{"database", fmt.Sprintf("%s, schema %d", b.ODBKind, b.Schema)},
		[2]string{"SQLite databases", screen.Pick(slices.Contains(b.Names, autobackup.PartDatabases), "included", "not included")},
		[2]string{"CA", "sha256:" + b.CA},
	)
	o.Line("")
	var rows [][]screen.Cell
	for _, p := range b.Parts {
		rows = append(rows, screen.Row(p.Name, screen.FormatBytes(p.Bytes), p.SHA256))
	}
	o.Table([]string{"PART", "SIZE", "SHA-256"}, rows)
}
