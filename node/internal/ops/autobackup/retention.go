package autobackup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"signalbox.internal/node/wire/backupapi"
)

// freeName deletes what failed runs have left, and returns the name for a new file.
func (r *run) freeName(ctx context.Context, files []ownFile) (string, error) {
	err := r.removeLeftovers(ctx, files)
	if len(r.Unverified) >= maxUnverified {
		return "", fmt.Errorf("failed runs have left %d unverified files; delete them manually: %w", len(r.Unverified), err)
	}
	stamp := r.m.cfg.Now().Unix()
	if r.Last != nil { // several runs within a second
		if last, ok := stampOf(r.Last.File); ok && last >= stamp && last < stamp+60 {
			stamp = last + 1
		}
	}
	for slices.ContainsFunc(files, func(f ownFile) bool { return f.stamp == stamp }) {
		stamp++
	}
	return r.to.name(stamp), nil
}

// removeLeftovers deletes partial and unverified files, and returns the first error. Only those
// that cannot be deleted remain in Unverified.
func (r *run) removeLeftovers(ctx context.Context, files []ownFile) (first error) {
	var remaining []int64
	for _, f := range files {
		if !r.isLeftover(f) {
			continue
		}
		if err := r.to.remove(ctx, f.Name); err != nil {
			first, remaining = cmp.Or(first, err), append(remaining, f.stamp)
		}
	}
	r.Unverified = slices.DeleteFunc(slices.Clone(r.Unverified), func(stamp int64) bool { return !slices.Contains(remaining, stamp) })
	return first
}

func (r *run) isLeftover(f ownFile) bool { return f.partial || slices.Contains(r.Unverified, f.stamp) }

// applyRetention deletes old files. A failure becomes a warning, because the backup is stored.
func (r *run) applyRetention(ctx context.Context) {
	err := r.enter(ctx, backupapi.BackupPruning, r.Last.File)
	if err == nil {
		err = r.prune(ctx)
	}
	if errors.Is(ctx.Err(), context.Canceled) {
		return
	}
	if err != nil {
		r.Last.Warning = describe(err)
	}
	r.m.report(ctx, r.Name, operationRetention, err)
}

// prune retains the file that was just verified, whatever the times of the others, and the newest
// verified ones up to the limit. It continues after a failure and returns the first error.
func (r *run) prune(ctx context.Context) error {
	files, err := r.to.list(ctx)
	if err != nil {
		return err
	}
	isNew := func(f ownFile) bool { return f.Name == r.Last.File }
	if !slices.ContainsFunc(files, isNew) {
		return fmt.Errorf("connection %s does not list the new file %s, so no older file was deleted", r.to.connection, r.Last.File)
	}
	older := slices.DeleteFunc(slices.Clone(files), func(f ownFile) bool { return isNew(f) || r.isLeftover(f) })
	first := r.removeLeftovers(ctx, files)
	for _, f := range slices.Backward(older[min(r.S.Keep-1, len(older)):]) {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		first = cmp.Or(first, r.to.remove(ctx, f.Name))
	}
	return first
}
