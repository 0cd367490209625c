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
	"signalbox.internal/node/backup"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/config"
	"signalbox.internal/node/folder"
	"signalbox.internal/node/recovery"
	"signalbox.internal/odb"
)

const backupLong = `Writes the whole cluster into one file: the database with its whole history, the
packages, accounts and tokens, the certificate authority, the key ring and the
settings that belong to the cluster. "signalbox restore" makes a node of it again,
on any box and in any kind of database.

The file is encrypted to a passphrase, on the node: nothing leaves it in clear. Keep
the passphrase elsewhere than the file. Without it the file is worth nothing, and
nobody can bring it back; with it, whoever has the file has the cluster and all its
secrets. It has at least 12 characters; five words picked at random are good.

A node that runs goes on serving and taking changes; the file holds one moment of
it. That takes a token of the role admin, or --dir on the node's own box. Of a
folder whose node is stopped the backup is made at once.

The data of ctx.kv is included if the cluster uses the embedded Redis. Each key is
read once while services keep running, so different keys can be of different moments.

Not in it: the data of a Redis server, caches, statistics, stored messages, the
databases and files of services (DIR/data too), secrets that are references to the
environment or to files, and the settings of one host: its name, addresses, log
settings and the certificate of its traffic port.

When it is written, the file is read back and checked to its last byte. It gets its
name only then: until that, and after a failure, there is no FILE. When it lacks the code
of a service, which neither the database nor a node has any more, the file is kept, the
command says so and its exit code is 1.`

// madeBackup is what backup tells scripts.
type madeBackup struct {
	File     string              `json:"file"`
	Bytes    int64               `json:"bytes"`
	SHA256   string              `json:"sha256"` // of the file
	Cluster  string              `json:"cluster"`
	MadeAt   time.Time           `json:"made_at"`
	Revision int64               `json:"revision"`
	Verified bool                `json:"verified"`
	Parts    []client.BackupPart `json:"parts"`

	Missing []client.MissingPackage `json:"missing,omitempty"` // code that its services need and that is not in it
}

func newBackup(a *app) *cobra.Command {
	var force, noVerify bool
	target := &fileOrForm{a: a}
	cmd := &cobra.Command{
		Use: "backup --to FILE", Short: "Write the whole cluster into one encrypted file",
		Long: backupLong,
		Example: `  signalbox backup --to /mnt/backup/cluster.sbx
  signalbox backup --to cluster.sbx --force --passphrase-file /root/passphrase -o json
  signalbox backup --to cluster.sbx --url https://node-1.example:8183
  signalbox backup inspect cluster.sbx`,
		Args: command.NoArgs, Annotations: map[string]string{command.NeedsNoChild: "yes"},
	}
	f := cmd.Flags()
	f.Var(toFile{target}, "to", "file to write")
	f.VarP(target, "output", "o", "form of the result: table, json or yaml; any other name is that of the file, as --to")
	f.BoolVar(&force, "force", false, "replace FILE when it is there")
	f.BoolVar(&noVerify, "no-verify", false, "do not read the file back")
	phrase := a.addPassphrase(cmd)
	_ = cmd.MarkFlagFilename("to")
	_ = cmd.RegisterFlagCompletionFunc("output", command.Fixed(command.OutputTable, command.OutputJSON, command.OutputYAML))
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if target.file == "" {
			return command.Usagef("--to FILE is needed: the file to write").Trying("signalbox backup --to cluster.sbx")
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
		return incomplete(target.file, job.lost)
	}
	cmd.AddCommand(newBackupInspect(a))
	return cmd
}

func backupTable(o *screen.Screen, b madeBackup) {
	o.Line("%s holds the cluster %s at revision %d: %s, %s.", b.File, screen.Clean(b.Cluster), b.Revision, screen.FormatBytes(b.Bytes),
		screen.Pick(b.Verified, "read back and checked", "not checked"))
	o.Line("Without its passphrase nobody can open it. Keep that elsewhere.")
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
		return errors.New("a file is needed: what goes to standard output could not be read back")
	case v.file != "":
		return fmt.Errorf("two files are given, %s and %s", v.file, text)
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
		return j.made, command.Failf(command.ExitFailed, "%w", err).Trying("another name, or --force to replace it")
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
	return nil
}

// take has the node make the backup or, when none runs on the folder, makes it of
// the folder.
func (j *backupJob) take(ctx context.Context, w io.Writer) (client.Backup, error) {
	dir, offline := j.a.stoppedNode(ctx)
	if !offline {
		c, err := j.a.Connect()
		if err != nil {
			return client.Backup{}, err
		}
		defer c.Close()
		return c.Backup(ctx, j.passphrase, w)
	}
	defer j.a.HandOver(dir)
	j.a.Note("No node runs on %s: the backup is made of the folder.", dir)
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
	if _, err := os.Stat(filepath.Join(dir, folder.Info)); err != nil {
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
	bar := j.a.startBar("Checked")
	defer bar.end()
	read := &backup.Counter{Tell: func(n int64) { bar.show(n, j.made.Bytes) }}
	sum, lost, err := recovery.Verify(ctx, io.TeeReader(r, read), j.passphrase)
	if err != nil {
		return fmt.Errorf("what was written cannot be read back: %w", err)
	}
	if got := recovery.ShownBackup(sum); got.Revision != j.made.Revision || !slices.Equal(got.Parts, j.made.Parts) {
		return errors.New("what was written is not what the node made")
	}
	j.made.Verified, j.made.Missing, j.lost = true, client.NewMissing(lost), lost
	return nil
}
