package recovery

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"path/filepath"
	"slices"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/ops/backup"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/internal/storage/kv"
	"signalbox.internal/node/internal/storage/level"
	"signalbox.internal/node/wire/backupapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// Store is an ODB that can be written out whole.
type Store interface {
	odb.Store
	Dump(ctx context.Context, w io.Writer, progress func(sqldb.Progress)) (sqldb.DumpSummary, error)
}

// backupJob is one backup: of what, for whom, to which passphrase.
type backupJob struct {
	cfg        config.Config
	store      Store
	keyValues  exporter
	databases  databaseSources
	passphrase string
	by         string // account; empty: made while the node was stopped
	version    string // of this program
	log        *slog.Logger
	paused     bool
	unrecorded bool // the caller records the backup, after verifying it
}

// write streams the cluster to w and marks it as backed up. A failure leaves w
// with something that no reader takes for a backup.
func (j backupJob) write(ctx context.Context, w io.Writer) (backup.Summary, error) {
	if err := backup.CheckPassphrase(j.passphrase); err != nil {
		return backup.Summary{}, err
	}
	// A database whose ODB has moved to another one can be dumped; its Revision says so.
	if _, err := j.store.Revision(ctx); err != nil {
		return backup.Summary{}, err
	}
	keys, err := readKeyFiles(j.cfg.Dir)
	if err != nil {
		return backup.Summary{}, fmt.Errorf("back up the keys: %w", err)
	}
	manifest, err := j.manifest(ctx, keys)
	if err != nil {
		return backup.Summary{}, err
	}
	var written backup.Counter
	out, err := backup.NewWriter(io.MultiWriter(w, &written), backup.WriterConfig{Passphrase: j.passphrase, Manifest: manifest})
	if err != nil {
		return backup.Summary{}, err
	}
	revision, err := j.stateParts(ctx, out)
	if err != nil {
		return backup.Summary{}, err
	}
	omitted, err := j.databasesPart(ctx, out, manifest)
	if err == nil {
		err = j.keyParts(out, keys)
	}
	if err != nil {
		return backup.Summary{}, err
	}
	sum, err := out.Close(revision)
	if err != nil {
		return backup.Summary{}, err
	}
	sum.OmittedDatabases = omitted.String()
	if f, ok := w.(interface{ Flush() error }); ok { // what is not sent is no backup yet
		if err := f.Flush(); err != nil {
			return backup.Summary{}, err
		}
	}
	if j.unrecorded {
		return sum, nil
	}
	if err := setLastBackup(ctx, j.store, sum, written.N); err != nil {
		j.log.WarnContext(ctx, "backup complete, but cannot record it in the ODB", "error", err)
	}
	return sum, nil
}

func (j backupJob) manifest(ctx context.Context, keys keyFiles) (backup.Manifest, error) {
	info, err := j.store.Info(ctx)
	if err != nil {
		return backup.Manifest{}, err
	}
	ca, err := cluster.OpenAuthority(filepath.Join(j.cfg.Dir, datadir.Keys), j.cfg.Cluster)
	if err != nil {
		return backup.Manifest{}, err
	}
	names := []string{partSettings, partODB}
	if j.keyValues != nil {
		names = []string{partSettings, partKV, partODB}
	}
	withDatabases, err := j.mayIncludeDatabases(ctx)
	if err != nil {
		return backup.Manifest{}, err
	}
	if withDatabases {
		names = append(names, partDatabases)
	}
	return backup.Manifest{
		Cluster: j.cfg.Cluster, CA: ca.Fingerprint(), MadeAt: time.Now().UTC().Truncate(time.Millisecond), By: j.by,
		Node: j.cfg.Name, Version: j.version, ODBKind: info.Kind, Schema: info.Schema,
		Names: append(names, keys.names()...),
	}, nil
}

// stateParts writes the settings, ctx.kv and the ODB, and returns the ODB's revision.
func (j backupJob) stateParts(ctx context.Context, out *backup.Writer) (int64, error) {
	err := out.Part(partSettings, func(w io.Writer) error { return json.NewEncoder(w).Encode(carried(j.cfg, j.paused)) })
	if err == nil && j.keyValues != nil { // before the ODB: a restore can remove a file, but cannot empty a database again
		err = out.Part(partKV, func(w io.Writer) error { return j.keyValues(ctx, w) })
	}
	if err != nil {
		return 0, err
	}
	var dump sqldb.DumpSummary
	err = out.Part(partODB, func(w io.Writer) error {
		var err error
		dump, err = j.store.Dump(ctx, w, nil)
		return err
	})
	return dump.Revision, err
}

// databasesPart comes after the ODB, so that a message that is processed in between is repeated after a restore, and not lost.
func (j backupJob) databasesPart(ctx context.Context, out *backup.Writer, manifest backup.Manifest) (omitted omissions, err error) {
	if slices.Contains(manifest.Names, partDatabases) {
		err = out.Part(partDatabases, func(w io.Writer) (err error) {
			omitted, err = j.writeDatabases(ctx, w)
			return err
		})
	} else if j.usesSQLite(ctx) {
		omitted = omissions{"none are included until every member has completed its upgrade, so that the previous release can restore the backup"}
	}
	return omitted, err
}

// keyParts come after the ODB, so that the ring has every key that the ODB needs.
func (j backupJob) keyParts(out *backup.Writer, before keyFiles) error {
	keys, err := readKeyFiles(j.cfg.Dir)
	if err != nil {
		return fmt.Errorf("back up the keys: %w", err)
	}
	if !keys.follows(before) {
		return odb.Errorf(odb.Conflict, "back up the keys", "", "the keys changed during the backup; run the backup again")
	}
	for _, name := range keys.names() {
		err := out.Part(name, func(w io.Writer) error {
			_, err := w.Write(keys[name])
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// setLastBackup remembers a backup of so many bytes in the ODB; 0: that is not known.
func setLastBackup(ctx context.Context, store odb.Store, sum backup.Summary, bytes int64) error {
	return smallstate.LastBackup.Save(ctx, store, backupapi.LastBackup{
		At: sum.MadeAt, By: sum.By, Revision: sum.Revision, Bytes: bytes, OmittedDatabases: sum.OmittedDatabases,
	})
}

// LastBackup tells of the last backup that the ODB remembers; nil when there was none.
func LastBackup(ctx context.Context, store odb.Store) (*backupapi.LastBackup, error) {
	var last backupapi.LastBackup
	found, err := smallstate.LastBackup.Load(ctx, store, &last)
	if smallstate.IsDamaged(err) {
		return nil, fmt.Errorf("read the record of the last backup: %w", err)
	}
	if !found {
		return nil, err
	}
	return &last, nil
}

// StoppedConfig says how to back up a node that is stopped.
type StoppedConfig struct {
	Dir        string // the node's folder
	Env        func(string) (string, bool)
	Passphrase string       // see [backup.CheckPassphrase]
	Version    string       // of this program
	Log        *slog.Logger // nil means slog.Default()
}

// BackupStopped streams the whole cluster of a node that is stopped to w, encrypted to
// the passphrase. It takes the folder like a node that runs, and brings the ODB's
// tables up to date like one.
func BackupStopped(ctx context.Context, cfg StoppedConfig, w io.Writer) (backup.Summary, error) {
	settings, _, err := config.Load(cfg.Dir, cfg.Env, nil)
	if err != nil {
		return backup.Summary{}, err
	}
	if !config.Exists(settings.Dir) {
		return backup.Summary{}, odb.Errorf(odb.NotFound, "back up", settings.Dir, "the directory contains no node")
	}
	release, err := datadir.Lock(settings.Dir)
	if err != nil {
		return backup.Summary{}, err
	}
	defer func() { _ = release() }()
	// A node that never ran has no ring yet.
	if _, err := security.OpenKeyring(filepath.Join(settings.Dir, datadir.SecretKeys)); err != nil {
		return backup.Summary{}, err
	}
	store, err := openStopped(ctx, settings, cfg.Log)
	if err != nil {
		return backup.Summary{}, err
	}
	putBackStopped(ctx, settings, store, cmp.Or(cfg.Log, slog.Default()))
	job := backupJob{
		cfg: settings, store: store, passphrase: cfg.Passphrase, version: cfg.Version, log: cmp.Or(cfg.Log, slog.Default()),
	}
	job.keyValues = job.stoppedKeyValues(ctx)
	job.databases = stoppedSources(store)
	job.paused = mayBePaused(ctx, settings, store)
	sum, err := job.write(ctx, w)
	if err == nil {
		_, err = store.AppendAudit(ctx, []odb.AuditEntry{{
			Node: settings.Name, Source: "cli", Action: "backup", Outcome: odb.AuditDone, Detail: "while the node was stopped",
		}})
	}
	return sum, errors.Join(err, store.Close()) //nolint:contextcheck // closing has no context
}

// Running makes backups of a node that runs, for the admin API.
type Running struct {
	Settings config.Config
	Store    Store
	Redis    *kv.Store
	Nodes    *peer.Nodes
	Gate     func() level.Gate
	// PutBack gives the ODB the code that it lacks and a node has.
	PutBack func(ctx context.Context) error
	// CheckSource returns an error if this node's copy of the ODB must not be backed up.
	CheckSource func() error
	Paused      func() bool // whether the cluster is paused; may be nil
	Version     string      // of this program
	Log         *slog.Logger
}

// Backup implements backupadmin.Backups.
func (n Running) Backup(ctx context.Context, passphrase, by string, w io.Writer) (backupapi.Backup, error) {
	if err := n.CheckSource(); err != nil { // before the response starts
		return backupapi.Backup{}, err
	}
	sum, err := n.prepare(ctx, passphrase, by).write(ctx, w)
	if err != nil {
		return backupapi.Backup{}, err
	}
	return ShownBackup(sum), nil
}

// prepare returns missing code to the ODB and describes a backup of the running node.
func (n Running) prepare(ctx context.Context, passphrase, by string) backupJob {
	if err := n.PutBack(ctx); err != nil {
		n.Log.WarnContext(ctx, "cannot restore missing packages to the ODB before backup", "error", err)
	}
	job := backupJob{cfg: n.Settings, store: n.Store, passphrase: passphrase, by: by, version: n.Version, log: n.Log}
	job.databases = databaseSources{gate: n.Gate(), nodes: n.Nodes}
	job.paused = n.Paused != nil && n.Paused()
	if n.Redis.Exportable() {
		job.keyValues = n.Redis.Export
	}
	return job
}

// ShownBackup is a summary as the API shows it.
func ShownBackup(sum backup.Summary) backupapi.Backup {
	out := backupapi.Backup{Cluster: sum.Cluster, MadeAt: sum.MadeAt, Revision: sum.Revision, OmittedDatabases: sum.OmittedDatabases}
	for _, p := range sum.Parts {
		out.Parts = append(out.Parts, backupapi.BackupPart{Name: p.Name, Bytes: p.Bytes, SHA256: p.SHA256})
	}
	return out
}

// InspectBackup implements backupadmin.Backups.
func (Running) InspectBackup(ctx context.Context, passphrase string, r io.Reader) (backupapi.InspectedBackup, error) {
	var read backup.Counter
	sum, lost, err := Verify(ctx, io.TeeReader(r, &read), passphrase)
	for _, bad := range []error{backup.ErrForeign, backup.ErrPassphrase, backup.ErrDamaged, backup.ErrNewer} {
		if errors.Is(err, bad) {
			return backupapi.InspectedBackup{}, odb.Errorf(odb.Invalid, "read", "backup", "%w", err)
		}
	}
	if err != nil {
		return backupapi.InspectedBackup{}, fmt.Errorf("read backup: %w", err)
	}
	return backupapi.InspectedBackup{
		Backup: ShownBackup(sum), By: sum.By, Node: sum.Node, Version: sum.Version, ODBKind: sum.ODBKind, Schema: sum.Schema, CA: sum.CA, Bytes: read.N,
		Missing: backupapi.NewMissing(lost),
	}, nil
}
