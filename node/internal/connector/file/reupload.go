package file

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/hostfs"
)

// A [picker] uploads a file again that a download-once server has removed, so that it can be moved
// like any other. The removal can come at any time after the download, so the content stays in the
// staging folder, where it survives a crash, until its message is settled.

const (
	stagedClaims = "claims" // a subfolder, which a [tracker] of the same channel does not clear
	stagedSuffix = ".json"  // of the [stagedClaim] next to the content

	// recentCopy is the age up to which a missing file is assumed to be removed by its server.
	// Later, it is more likely that another node has processed it.
	recentCopy = time.Hour
)

// stagedClaim describes a download that the server may no longer have.
type stagedClaim struct {
	Path    string `json:"path"`
	Version string `json:"version,omitempty"`
	Held    string `json:"held"`
	Origin  string `json:"origin"`            // see [Downloads]
	Removed bool   `json:"removed,omitempty"` // the server was seen to remove this file or the one before
	Receipt bool   `json:"receipt,omitempty"` // see [receiptSuffix]
	Expired bool   `json:"expired,omitempty"` // it was found missing after recentCopy, and is left to an operator
}

// reuploads is what a [picker] knows about its server and its staged downloads.
type reuploads struct {
	retains atomic.Bool // the [ObjectStore] still had the last file after its download
	removes atomic.Bool // the server had removed the last file

	receiptTest              sync.Mutex
	receipts, receiptsTested bool

	mu     sync.Mutex
	staged map[string]stagedClaim // by the name of the content in the staging folder
}

func (r *reuploads) all() map[string]stagedClaim {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.staged)
}

// loadStaged finds the downloads that an earlier source has left in the channel's directory.
func (p *picker) loadStaged(dir string) error {
	p.reuploads.staged = map[string]stagedClaim{}
	if dir == "" || p.downloads == nil {
		return nil
	}
	p.staging.open(filepath.Join(dir, stagedClaims))
	entries, _ := os.ReadDir(p.staging.dir) // it is created by the first download
	for _, e := range entries {
		name, ok := strings.CutSuffix(e.Name(), stagedSuffix)
		if !ok {
			continue
		}
		var s stagedClaim
		text, err := os.ReadFile(filepath.Join(p.staging.dir, e.Name()))
		if err != nil {
			return err
		}
		if err := json.Unmarshal(text, &s); err != nil {
			return fmt.Errorf("%s: %w", filepath.Join(p.staging.dir, e.Name()), err)
		}
		p.reuploads.staged[name] = s
	}
	return nil
}

// strandedCopies reports the staged downloads of a channel whose source can no longer upload them.
func (p *poller) strandedCopies() []connector.Stuck {
	if p.dir == "" || p.downloads != nil && !Tracked(p.spec) {
		return nil
	}
	var stuck []connector.Stuck
	dir := filepath.Join(p.dir, stagedClaims)
	entries, _ := os.ReadDir(dir) // it usually does not exist
	for _, e := range entries {
		var s stagedClaim
		content := filepath.Join(dir, e.Name())
		if text, err := os.ReadFile(content + stagedSuffix); err == nil && json.Unmarshal(text, &s) == nil {
			stuck = append(stuck, connector.Stuck{Reason: s.notUploaded(content, "the channel no longer moves or deletes files there")})
		}
	}
	return stuck
}

// notUploaded describes a copy that needs an operator's decision.
func (s stagedClaim) notUploaded(content, why string) string {
	return fmt.Sprintf("%s may be the only copy of %s from %s, and is not uploaded because %s; if the file was not processed, put it into the right folder again; then delete the copy",
		content, s.Path, s.Origin, why)
}

// isStaged reports whether a path is reserved for a staged download.
func (p *picker) isStaged(name string) bool {
	for _, s := range p.reuploads.all() {
		if s.Path == name && s.Origin == p.downloads.Origin && !s.Expired {
			return true
		}
	}
	return false
}

// fetch downloads a claimed file. It stages the content unless an [ObjectStore] is known to retain files.
// A file that is too large for a copy is staged only if the server is known to remove files.
func (p *picker) fetch(ctx context.Context, c *claim) error {
	removes := p.reuploads.removes.Load()
	wanted := p.wantsCopy(c.Size) || removes && p.downloadsContent(c.Size)
	if p.staging.dir == "" || p.reuploads.retains.Load() || !wanted {
		return p.download(ctx, c)
	}
	download, err := p.downloader(c.Size, removes)
	if err != nil {
		return err
	}
	if err := p.stage(ctx, c, removes); err != nil && removes {
		return fmt.Errorf("the server allows only one download, and the node cannot store it: %w", err)
	} else if err != nil {
		return p.download(ctx, c)
	}
	return download(ctx, c)
}

// stagedName returns the name of a claim's content in the staging folder; "" for a local folder.
func (p *picker) stagedName(c claim) string {
	if p.downloads == nil {
		return ""
	}
	return ledgerKey("", p.downloads.Origin+"/"+c.Path+"/"+c.id)
}

// stage records where the content of a download belongs, before the download starts.
func (p *picker) stage(ctx context.Context, c *claim, removed bool) error {
	name := p.stagedName(*c)
	receipt := p.createReceipt(ctx, c)
	err := p.saveStaged(name, stagedClaim{Path: c.Path, Version: c.Version, Held: c.held, Origin: p.downloads.Origin, Removed: removed, Receipt: receipt})
	if err == nil {
		c.staged.Copy = name
	}
	return err
}

func (p *picker) saveStaged(name string, s stagedClaim) error {
	text, err := json.Marshal(s)
	if err != nil {
		return err
	}
	p.reuploads.mu.Lock()
	defer p.reuploads.mu.Unlock()
	if err := atomicfile.Write(filepath.Join(p.staging.dir, name+stagedSuffix), text); err != nil {
		return err
	}
	p.reuploads.staged[name] = s
	return nil
}

// unstage deletes a staged download and its receipt, if they exist.
func (p *picker) unstage(ctx context.Context, name string) error {
	if s := p.reuploads.all()[name]; s.Receipt && s.Origin == p.downloads.Origin {
		if err := p.removeReceipt(ctx, s.Path); err != nil {
			return err
		}
	}
	return p.deleteCopy(name)
}

// unstagePath deletes the staged downloads of a file that is about to leave the work folder,
// and its receipt, even if none of them has recorded one.
func (p *picker) unstagePath(ctx context.Context, file string) (err error) {
	if err := p.removeReceipt(ctx, file); err != nil {
		return err
	}
	for name, s := range p.reuploads.all() {
		if s.Path == file && s.Origin == p.downloads.Origin && !s.Expired {
			err = errors.Join(err, p.deleteCopy(name))
		}
	}
	return err
}

// deleteCopy deletes a staged download, if it exists. An open copy remains readable.
func (p *picker) deleteCopy(name string) error {
	p.reuploads.mu.Lock()
	defer p.reuploads.mu.Unlock()
	if _, ok := p.reuploads.staged[name]; ok {
		if err := hostfs.Remove(filepath.Join(p.staging.dir, name+stagedSuffix)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("delete the node's copy: %w", err)
		}
		_ = atomicfile.SyncDir(p.staging.dir) // otherwise a power failure can repeat the file
		delete(p.reuploads.staged, name)
		p.report(name, "")
	}
	p.staging.sweep(func(file string) bool {
		_, needed := p.reuploads.staged[strings.TrimSuffix(file, stagedSuffix)]
		return needed
	})
	return nil
}

// restoreStaged uploads the staged downloads that have no delivery and that the server has removed.
// It returns only a failure of the connection.
func (p *picker) restoreStaged(ctx context.Context) error {
	for name, s := range p.reuploads.all() {
		if !p.hold(s.Held) {
			continue
		}
		reason, err := p.restoreCopy(ctx, name)
		p.release(s.Held)
		if fatal(ctx, err) {
			return err
		}
		if err != nil {
			reason = fmt.Sprintf("cannot restore %s from its only copy, %s: %v; the node keeps retrying", s.Path, filepath.Join(p.staging.dir, name), err)
		}
		p.report(name, reason)
	}
	return nil
}

// restoreCopy returns a problem if the copy is left to an operator.
func (p *picker) restoreCopy(ctx context.Context, name string) (problem string, err error) {
	s, ok := p.reuploads.all()[name]
	if !ok { // it was settled before its name was held
		return "", nil
	}
	local, err := p.staging.read(name)
	if err != nil {
		return "", err
	}
	if local == nil { // the download did not finish, or an operator has deleted the copy
		return "", p.unstage(ctx, name)
	}
	defer local.free()
	content := filepath.Join(p.staging.dir, name)
	expired := s.notUploaded(content, "another node may have processed the file")
	switch {
	case s.Origin != p.downloads.Origin:
		return s.notUploaded(content, "the channel now uses "+p.downloads.Origin), nil
	case s.Expired:
		return expired, nil
	}
	now, err := p.system.Stat(ctx, s.Path)
	adopted, receiptErr := p.wasAdopted(ctx, s) // afterwards, because adoption removes the receipt first
	switch missing := errors.Is(err, fs.ErrNotExist); {
	case receiptErr != nil:
		err = receiptErr
	case adopted:
		err = nil
	case err == nil && s.Receipt: // the server may remove it before it is downloaded again
		return "", nil
	case missing && !s.Removed && !isRecent(content):
		s.Expired = true // stored, because a later file at its path must not count as this one
		return expired, p.saveStaged(name, s)
	case missing:
		_, err = writeStream(ctx, p.system, s.Path, local, false)
	case err == nil && p.inPlace && now.Version != s.Version: // it waits for its namesake
		return "", nil
	}
	if err != nil {
		return "", err
	}
	return "", p.unstage(ctx, name)
}

func isRecent(content string) bool {
	info, err := os.Stat(content)
	return err == nil && time.Since(info.ModTime()).Abs() <= recentCopy
}

// verify reports whether a claimed file is still as it was listed. It uploads a file again that
// the server has removed after the download.
func (p *picker) verify(ctx context.Context, c *claim) (bool, error) {
	const subject = "download-once"
	state, err := p.stateOf(ctx, c.Info)
	if err != nil && c.local != nil { // the copy may be the only one
		state, err = p.stateOf(ctx, c.Info)
	}
	if err != nil { // the next poll decides about the staged copy
		return false, err
	}
	removed := state == fileGone && c.local != nil
	if removed || state == fileIntact && c.local != nil {
		p.reuploads.retains.Store(!removed && p.inPlace)
		p.reuploads.removes.Store(removed)
	}
	if state == fileChanged && p.inPlace && p.reuploads.removes.Load() { // the name is in use again
		return false, nil
	}
	if !removed {
		p.report(subject, "")
		if state == fileIntact && !p.inPlace {
			return true, nil
		}
		err = p.unstage(ctx, c.staged.Copy)
		return state == fileIntact && err == nil, err
	}
	p.report(subject, fmt.Sprintf("the server removed %s when it was downloaded; set file.after=keep, which retains such files in the ODB", c.Name))
	c.onlyCopy = true
	if s, ok := p.reuploads.all()[c.staged.Copy]; ok && !s.Removed {
		s.Removed = true
		_ = p.saveStaged(c.staged.Copy, s) // otherwise an old copy is reported instead of uploaded
	}
	_ = p.restore(context.WithoutCancel(ctx), c) // it is delivered anyway, and settling it tries again
	return true, nil
}

// settleCopy deletes the staged copy of a settled file. Unless the call has succeeded, it first
// uploads a file that the server has removed. It can be retried.
func (p *picker) settleCopy(ctx context.Context, c *claim, v connector.Verdict) error {
	s, isStaged := p.reuploads.all()[c.staged.Copy]
	if v != connector.Done && isStaged && !c.onlyCopy && c.local != nil {
		if v == connector.Returned && c.previous == nil { // it stays in the work folder
			return nil
		}
		_, err := p.system.Stat(ctx, c.Path)
		if errors.Is(err, fs.ErrNotExist) {
			var adopted bool
			adopted, err = p.wasAdopted(ctx, s)
			c.onlyCopy = !adopted && err == nil
		}
		if err != nil {
			return err
		}
	}
	if v != connector.Done {
		if err := p.restore(ctx, c); err != nil {
			return err
		}
	}
	// First, so that a processed file is not uploaded after an outage of the server.
	if err := p.deleteCopy(c.staged.Copy); err != nil {
		return err
	}
	if c.receipt || c.interrupted { // an earlier attempt can have left one
		return p.removeReceipt(ctx, c.Path)
	}
	return nil
}

// restore uploads the only copy of a file, unless that has been done.
func (p *picker) restore(ctx context.Context, c *claim) error {
	if !c.onlyCopy || c.restored {
		return nil
	}
	info, err := writeStream(ctx, p.system, c.Path, io.NewSectionReader(c.local, 0, c.local.Size()), false)
	if err != nil { // not wrapped, because a missing file counts as moved
		return errors.New("upload the only copy again: " + err.Error())
	}
	c.Size, c.Modified, c.Version, c.restored = info.Size, info.Modified, info.Version, true
	return p.unstage(ctx, c.staged.Copy)
}
