package autobackup

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"time"

	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/internal/ops/backup"
	"signalbox.internal/node/wire/backupapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/lease"
)

const (
	runTimeout  = 12 * time.Hour
	saveTimeout = 10 * time.Second
)

var errUploadEnded = errors.New("the upload ended before the backup was complete")

// run is one backup or test restore of a schedule, under the lease.
type run struct {
	*schedule
	m       *Manager
	held    *lease.Held
	by      string
	started func(error) // reports that the run is visible in the ODB, or why it is not

	to         *destination
	passphrase string
}

// perform does the work of a run and stores its result. A run that is canceled because the node
// stops is no failure: it remains due, and another node repeats it.
func (r *run) perform(ctx context.Context, testOnly bool) (stored bool) {
	work, cancel := context.WithTimeoutCause(ctx, runTimeout, fmt.Errorf("it did not finish within %s", odb.Duration(runTimeout)))
	defer cancel()
	err := r.prepare()
	if err == nil {
		defer r.to.release()
		if testOnly {
			err = r.test(work)
		} else {
			err = r.backUp(work)
		}
	}
	switch {
	case err == nil || ctx.Err() != nil:
	case testOnly:
		r.tested(ctx, err)
	default:
		r.fail(err, r.m.cfg.Now())
		r.m.report(ctx, r.Name, operationBackup, err)
	}
	r.endRun()
	if err = r.store(ctx); err != nil {
		r.m.log.WarnContext(ctx, "cannot store the result of a scheduled backup", "schedule", r.Name, "error", err)
	}
	r.started(err)
	return err == nil
}

func (r *run) prepare() (err error) {
	if r.passphrase, err = r.m.cfg.Secrets.Open(kind, r.Name, "/passphrase", r.S.Passphrase); err != nil {
		return fmt.Errorf("cannot decrypt the passphrase; enter it again: %w", err)
	}
	r.to, err = r.m.open(r.schedule)
	return err
}

// store saves the state, also while the node stops, but never after the lease is lost.
func (r *run) store(ctx context.Context) error {
	if errors.Is(context.Cause(ctx), lease.ErrLost) || r.held.Valid().Err() != nil { // ctx is canceled first
		return lease.ErrLost
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), min(saveTimeout, time.Until(r.held.Until())))
	defer cancel()
	return r.save(odb.WithFence(ctx, r.held.Lease()), r.m.cfg.Store)
}

// enter stores the phase that is about to start.
func (r *run) enter(ctx context.Context, phase, name string) error {
	next := backupapi.BackupRun{Node: r.m.cfg.Node, Started: r.m.cfg.Now(), Phase: phase, File: name}
	if r.Running != nil {
		next.Started = r.Running.Started
	}
	if phase != backupapi.BackupWriting {
		r.m.freeMemory() // the previous phase has derived a key, which needs 128 MiB
	}
	r.Running, r.Term = &next, r.held.Lease().Term
	err := r.store(ctx)
	r.started(err)
	return err
}

// backUp writes and verifies a file, tests it if a test is due, and deletes old files. An error
// means that no verified backup was stored.
func (r *run) backUp(ctx context.Context) error {
	if err := r.enter(ctx, backupapi.BackupWriting, ""); err != nil {
		return err
	}
	files, err := r.to.list(ctx)
	if err != nil {
		return err
	}
	unshared := r.checkShared(files)
	name, err := r.freeName(ctx, files)
	if err != nil {
		return err
	}
	if err := r.enter(ctx, backupapi.BackupWriting, name); err != nil {
		return err
	}
	if err := r.writeVerified(ctx, name); err != nil {
		_ = r.to.remove(ctx, name) // otherwise the next run deletes it
		return err
	}
	r.m.report(ctx, r.Name, operationBackup, nil)
	if !r.testIsCurrent(r.m.cfg.Now()) && r.test(ctx) != nil {
		return nil // the backup is stored, and the test remains due
	}
	if r.Last.Warning == "" && (r.Test.Error == "" || r.Test.Skipped) { // otherwise older files may be better than this one
		r.applyRetention(ctx)
	}
	if unshared != nil && r.Last.Warning == "" { // after retention, or each node's disk would fill up
		r.Last.Warning = describe(unshared)
	}
	return nil
}

// checkShared returns an error if the files lack the previous backup and another node wrote it.
func (r *run) checkShared(files []ownFile) error {
	if r.Last == nil || r.Last.Node == r.m.cfg.Node || r.DefinitionVersion != r.Version ||
		slices.ContainsFunc(files, func(f ownFile) bool { return f.Name == r.Last.File }) {
		return nil
	}
	return fmt.Errorf("node %s cannot find the previous backup, which node %s wrote; unless it was moved, make sure that connection %s uses storage that all nodes share",
		r.m.cfg.Node, r.Last.Node, r.to.connection)
}

// writeVerified uploads a backup, reads it back and makes it the schedule's last one.
func (r *run) writeVerified(ctx context.Context, name string) error {
	hash, written := sha256.New(), &backup.Counter{}
	sum, err := r.upload(ctx, name, io.MultiWriter(hash, written))
	if err != nil {
		return err
	}
	if err := r.enter(ctx, backupapi.BackupVerifying, name); err != nil {
		return err
	}
	last := &backupapi.VerifiedBackup{File: name, Node: r.m.cfg.Node, Revision: sum.Revision, Bytes: written.N, SHA256: hex.EncodeToString(hash.Sum(nil))}
	missing, err := r.verify(ctx, last)
	if err != nil {
		return r.to.failed("verify", name, err)
	}
	r.Last, last.At, last.Local = last, r.m.cfg.Now(), r.m.isLocal(r.schedule)
	if sum.OmittedDatabases != "" {
		r.Last.Warning = describe(fmt.Errorf("SQLite databases are missing, so no older file was deleted: %s", sum.OmittedDatabases))
	}
	if len(missing) > 0 {
		r.Last.Warning = describe(fmt.Errorf("service code is missing, so no older file was deleted; redeploy %s", odb.LostCode(missing)))
	}
	r.Failures, r.FailedAt, r.Error, r.ErrorCause = 0, time.Time{}, "", ""
	r.Running.Phase = backupapi.BackupPruning // the file no longer counts as unverified
	r.DefinitionVersion, r.Unpacked = r.Version, 0
	for _, part := range sum.Parts {
		if part.Name != PartDatabases {
			r.Unpacked += part.Bytes
		}
	}
	if err := r.m.cfg.Archiver.Record(ctx, sum, written.N); err != nil {
		r.m.log.WarnContext(ctx, "backup verified, but cannot record it in the ODB", "schedule", r.Name, "error", err)
	}
	return nil
}

// upload streams a backup to the destination, and a copy to seen.
func (r *run) upload(ctx context.Context, name string, seen io.Writer) (backup.Summary, error) {
	reader, writer := io.Pipe()
	uploaded := make(chan error, 1)
	go func() {
		_, err := file.Upload(ctx, r.to.system, path.Join(r.to.folder, name), reader)
		_ = reader.CloseWithError(errUploadEnded)
		uploaded <- err
	}()
	sum, err := r.m.cfg.Archiver.Write(ctx, r.passphrase, r.by, io.MultiWriter(writer, seen))
	_ = writer.CloseWithError(err)
	uploadErr := <-uploaded
	switch {
	case err != nil && !errors.Is(err, errUploadEnded):
		return sum, fmt.Errorf("cannot create the backup: %w", err)
	case uploadErr != nil:
		return sum, r.to.failed("write", name, uploadErr)
	case err != nil:
		return sum, r.to.failed("write", name, errUploadEnded)
	}
	return sum, nil
}

// verify decrypts and checks the stored file, and compares it with what was written.
func (r *run) verify(ctx context.Context, written *backupapi.VerifiedBackup) (missing []odb.Package, err error) {
	stored := sha256.New()
	err = r.to.read(ctx, written.File, func(content io.Reader, _ int64) (err error) {
		missing, err = r.m.cfg.Archiver.Verify(ctx, r.passphrase, io.TeeReader(io.LimitReader(content, written.Bytes+1), stored))
		return err
	})
	damagedHeader := errors.Is(err, backup.ErrPassphrase) || errors.Is(err, backup.ErrForeign)
	if damagedHeader || err == nil && hex.EncodeToString(stored.Sum(nil)) != written.SHA256 {
		return nil, errors.New("the stored file differs from what was written")
	}
	return missing, err
}

// test restores the last backup into a temporary directory and records the result. An error means
// that the test did not take place.
func (r *run) test(ctx context.Context) error {
	if err := r.enter(ctx, backupapi.BackupTesting, r.Last.File); err != nil {
		return err
	}
	err := r.to.read(ctx, r.Last.File, func(content io.Reader, _ int64) error {
		return r.m.cfg.Archiver.TestRestore(ctx, r.passphrase, content, r.Unpacked)
	})
	if errors.Is(ctx.Err(), context.Canceled) {
		return ctx.Err()
	}
	r.tested(ctx, err)
	return nil
}

func (r *run) tested(ctx context.Context, err error) {
	failed := r.Test != nil && r.Test.Error != "" && !r.Test.Skipped // only a successful test may resume retention
	r.Test = &backupapi.RestoreTest{File: r.Last.File, At: r.m.cfg.Now(), Skipped: errors.Is(err, ErrNoSpace) && !failed}
	if err != nil {
		r.Test.Error = describe(fmt.Errorf("cannot restore %s: %w", r.Last.File, err))
	}
	r.m.report(ctx, r.Name, operationTest, err)
}
