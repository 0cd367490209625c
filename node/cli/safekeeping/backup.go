package safekeeping

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/ops/backup"
	"signalbox.internal/node/internal/ops/recovery"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/wire/backupapi"
	"signalbox.internal/odb"
)

const backupLong = `Backs up the cluster to a single file: the database with its full history,
packages, accounts and tokens, the certificate authority, the key ring and the
cluster-wide settings, and the SQLite databases in each node's data_folder.
"signalbox restore" creates a node from the file on any host, with any supported
database.

The node encrypts the backup with a passphrase before sending it. The passphrase
must be at least 12 characters long; five random words work well. Store it
separately from the file. A lost passphrase cannot be recovered, and anyone who
has both the file and the passphrase has access to the cluster and all its
secrets.

A running node takes a consistent snapshot while it continues to serve traffic
and accept changes. This requires an admin token, or --dir on the node's host.
If the node is stopped, the backup is taken directly from its data directory.

ctx.kv data is included if the cluster uses the embedded Redis. Keys are read
one at a time while services keep running, so they are not a point-in-time
snapshot.

The backup does not include data in an external Redis server, caches,
statistics, stored messages, database servers and files used by services,
secrets referenced from environment variables or files, or host-specific
settings: the node's name, addresses, log settings and traffic port certificate.

The file is read back and verified before it is renamed to FILE, so a failed
backup never leaves a partial FILE. If a service's code is missing from both the
database and the nodes, the backup is kept, but the command reports the problem
and exits with code 1. So it does if a SQLite database is missing, for example
because its node is down.

To back up on a schedule, create a definition of the kind backup; see
"signalbox backup list --help".`

// madeBackup is what backup tells scripts.
type madeBackup struct {
	File     string                 `json:"file"`
	Bytes    int64                  `json:"bytes"`
	SHA256   string                 `json:"sha256"` // of the file
	Cluster  string                 `json:"cluster"`
	MadeAt   time.Time              `json:"made_at"`
	Revision int64                  `json:"revision"`
	Verified bool                   `json:"verified"`
	Parts    []backupapi.BackupPart `json:"parts"`

	Missing []backupapi.MissingPackage `json:"missing,omitempty"` // code that its services need and that is not in it

	OmittedDatabases string `json:"omitted_databases,omitempty"`
}

func newBackup(a *app) *cobra.Command {
	var force, noVerify bool
	target := &fileOrForm{a: a}
	cmd := &cobra.Command{
		Use: "backup --to FILE", Short: "Back up the cluster to an encrypted file",
		Long: backupLong,
		Example: `  signalbox backup --to /mnt/backup/cluster.sbx
  signalbox backup --to cluster.sbx --force --passphrase-file /root/passphrase -o json
  signalbox backup --to cluster.sbx --url https://node-1.example:8183
  signalbox backup inspect cluster.sbx`,
		Args: command.NoArgs, Annotations: map[string]string{command.NeedsNoChild: "yes"},
	}
	f := cmd.Flags()
	f.Var(toFile{target}, "to", "file to write")
	f.VarP(target, "output", "o", "output format: table, json or yaml; any other value is treated as --to")
	f.BoolVar(&force, "force", false, "overwrite FILE if it exists")
	f.BoolVar(&noVerify, "no-verify", false, "skip verification of the written file")
	phrase := a.addPassphrase(cmd)
	_ = cmd.MarkFlagFilename("to")
	_ = cmd.RegisterFlagCompletionFunc("output", command.Fixed(command.OutputTable, command.OutputJSON, command.OutputYAML))
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if target.file == "" {
			return command.Usagef("--to FILE is required").Trying("signalbox backup --to cluster.sbx")
		}
		secret, err := phrase.forMaking()
		if err != nil {
			return err
		}
		job := backupJob{a: a, passphrase: secret, verify: !noVerify}
		made, err := job.save(cmd.Context(), target.file, force)
		if err != nil {
			return fmt.Errorf("back up to %s: %w", target.file, err)
		}
		if err := a.Show(made, func(o *screen.Screen) { backupTable(o, made) }); err != nil {
			return err
		}
		return incomplete(target.file, job.lost, made.OmittedDatabases)
	}
	cmd.AddCommand(newBackupInspect(a), newBackupList(a), newBackupRun(a), newBackupDownload(a), newBackupResume(a))
	return cmd
}

func backupTable(o *screen.Screen, b madeBackup) {
	o.Line("%s contains cluster %s at revision %d: %s, %s.", b.File, screen.Clean(b.Cluster), b.Revision, screen.FormatBytes(b.Bytes),
		screen.Pick(b.Verified, "verified", "not verified"))
	o.Line("The backup cannot be restored without its passphrase. Store the passphrase separately.")
}

// fileOrForm is the flag -o of backup: the form of the result, as with every command,
// or the name of the file, which is what --to is for.
type fileOrForm struct {
	a    *app
	file string
}

// String implements pflag.Value.
func (v *fileOrForm) String() string { return v.file }

// Type implements pflag.Value.
func (v *fileOrForm) Type() string { return "FILE" }

// Set implements pflag.Value.
func (v *fileOrForm) Set(text string) error {
	if slices.Contains([]string{command.OutputTable, command.OutputJSON, command.OutputYAML}, text) {
		v.a.Flags.Output = text
		return nil
	}
	return v.setFile(text)
}

func (v *fileOrForm) setFile(text string) error {
	switch {
	case text == "" || text == "-":
		return errors.New("a file is required: a backup written to standard output cannot be verified")
	case v.file != "":
		return fmt.Errorf("more than one file specified: %s and %s", v.file, text)
	default:
		v.file = text
	}
	return nil
}

// toFile is the flag --to of backup, which is always a file.
type toFile struct{ *fileOrForm }

// Set implements pflag.Value.
func (v toFile) Set(text string) error { return v.setFile(text) }

// backupJob is one backup as the command makes it.
type backupJob struct {
	a          *app
	passphrase string
	verify     bool
	made       madeBackup
	lost       []odb.Package // code that is not in it
}

// save makes the backup and puts the file in place.
func (j *backupJob) save(ctx context.Context, file string, force bool) (madeBackup, error) {
	target := backup.Target{Path: file, Force: force, Fill: func(w io.Writer) error { return j.fill(ctx, w) }}
	if j.verify {
		target.Check = func(r io.Reader) error { return j.check(ctx, r) }
	}
	err := backup.Save(target)
	if errors.Is(err, os.ErrExist) {
		return j.made, command.Failf(command.ExitFailed, "%w", err).Trying("choose another name, or add --force to overwrite the file")
	}
	if err != nil {
		return j.made, err
	}
	if abs, err := filepath.Abs(file); err == nil {
		file = abs
	}
	j.made.File = file
	return j.made, nil
}

// fill writes the backup and counts what is written.
func (j *backupJob) fill(ctx context.Context, w io.Writer) error {
	sum := sha256.New()
	bar := j.a.startBar("Written")
	defer bar.end()
	written := &backup.Counter{Tell: func(n int64) { bar.show(n, 0) }}
	b, err := j.take(ctx, io.MultiWriter(w, sum, written))
	if err != nil {
		return err
	}
	j.made.Bytes, j.made.SHA256 = written.N, hex.EncodeToString(sum.Sum(nil))
	j.made.Cluster, j.made.MadeAt, j.made.Revision, j.made.Parts = b.Cluster, b.MadeAt, b.Revision, b.Parts
	j.made.OmittedDatabases = b.OmittedDatabases
	return nil
}

// take has the node make the backup or, when none runs on the folder, makes it of
// the folder.
func (j *backupJob) take(ctx context.Context, w io.Writer) (backupapi.Backup, error) {
	dir, offline := j.a.stoppedNode(ctx)
	if !offline {
		c, err := j.a.Connect()
		if err != nil {
			return backupapi.Backup{}, err
		}
		defer c.Close()
		return c.Backup(ctx, j.passphrase, w)
	}
	defer j.a.HandOver(dir)
	j.a.Note("No node is running in %s; backing up the data directory directly.", dir)
	sum, err := recovery.BackupStopped(ctx, recovery.StoppedConfig{
		Dir: dir, Env: j.a.Env.LookupEnv, Passphrase: j.passphrase, Version: j.a.Version(), Log: command.NewLogger(j.a.Env.Stderr, "warn", "text"),
	}, w)
	return recovery.ShownBackup(sum), err
}

// stoppedNode returns the folder that the command is about when no node answers
// on it. Whether one runs all the same, its lock will tell.
func (a *app) stoppedNode(ctx context.Context) (dir string, stopped bool) {
	if len(a.Flags.URLs) > 0 || a.Flags.Dir == "" && a.Getenv("SIGNALBOX_URL") != "" {
		return "", false
	}
	dir = a.NodeDir()
	if !config.Exists(dir) {
		return dir, false // connect says what is wrong
	}
	if _, err := os.Stat(filepath.Join(dir, datadir.Info)); err != nil {
		return dir, errors.Is(err, os.ErrNotExist)
	}
	c, err := a.Connect()
	if err != nil {
		return dir, false
	}
	defer c.Close()
	_, err = c.Health(ctx)
	return dir, errors.Is(err, client.ErrUnreachable)
}

// check reads the file back.
func (j *backupJob) check(ctx context.Context, r io.Reader) error {
	bar := j.a.startBar("Verified")
	defer bar.end()
	read := &backup.Counter{Tell: func(n int64) { bar.show(n, j.made.Bytes) }}
	sum, lost, err := recovery.Verify(ctx, io.TeeReader(r, read), j.passphrase)
	if err != nil {
		return fmt.Errorf("verify the written file: %w", err)
	}
	if got := recovery.ShownBackup(sum); got.Revision != j.made.Revision || !slices.Equal(got.Parts, j.made.Parts) {
		return errors.New("the written file does not match the backup that the node created")
	}
	j.made.Verified, j.made.Missing, j.lost = true, backupapi.NewMissing(lost), lost
	return nil
}
