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

	"signalbox.internal/odb/atomicfile"
)

// A [picker] uploads a file again that a download-once server has removed, so that it can be moved
// like any other. Until then the content is in the staging folder, where it survives a crash.

const (
	stagedClaims = "claims" // a subfolder, which a [tracker] of the same channel does not clear
	stagedSuffix = ".json"  // of the [stagedClaim] next to the content
)

// stagedClaim describes a download that the server may no longer have.
type stagedClaim struct {
	Path    string `json:"path"`
	Version string `json:"version,omitempty"`
	Held    string `json:"held"`
}

// reuploads is what a [picker] knows about its server and its staged downloads.
type reuploads struct {
	retains atomic.Bool // the server still had the last file after its download
	removes atomic.Bool // it had removed that file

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

// isStaged reports whether a path is reserved for a staged download.
func (p *picker) isStaged(name string) bool {
	for _, s := range p.reuploads.all() {
		if s.Path == name {
			return true
		}
	}
	return false
}

// fetch downloads a claimed file. It stages the content unless the server is known to retain files.
func (p *picker) fetch(ctx context.Context, c *claim) error {
	if p.staging.dir == "" || p.reuploads.retains.Load() || !p.downloadsContent(c.Size) {
		return p.download(ctx, c)
	}
	removes := p.reuploads.removes.Load()
	download, err := p.downloader(c.Size, removes)
	if err != nil {
		return err
	}
	if err := p.stage(c); err != nil && removes {
		return fmt.Errorf("the server allows only one download, and the node cannot store it: %w", err)
	} else if err != nil {
		return p.download(ctx, c)
	}
	return download(ctx, c)
}

// stage records where the content of a download belongs, before the download starts.
func (p *picker) stage(c *claim) error {
	name, s := ledgerKey("", c.Path+"/"+c.id), stagedClaim{Path: c.Path, Version: c.Version, Held: c.held}
	text, err := json.Marshal(s)
	if err != nil {
		return err
	}
	p.reuploads.mu.Lock()
	defer p.reuploads.mu.Unlock()
	if err := atomicfile.Write(filepath.Join(p.staging.dir, name+stagedSuffix), text); err != nil {
		return err
	}
	c.staged.Copy, p.reuploads.staged[name] = name, s
	return nil
}

// unstage deletes a staged download, if it exists. An open copy remains readable.
func (p *picker) unstage(name string) error {
	p.reuploads.mu.Lock()
	defer p.reuploads.mu.Unlock()
	if _, ok := p.reuploads.staged[name]; ok {
		if err := os.Remove(filepath.Join(p.staging.dir, name+stagedSuffix)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("delete the node's copy: %w", err)
		}
		_ = atomicfile.SyncDir(p.staging.dir) // otherwise a power failure can repeat the file
		delete(p.reuploads.staged, name)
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
		err := p.restoreCopy(ctx, name, s)
		p.release(s.Held)
		if fatal(ctx, err) {
			return err
		}
		reason := ""
		if err != nil {
			reason = fmt.Sprintf("cannot restore %s from its only copy, %s: %v; the node keeps retrying", s.Path, filepath.Join(p.staging.dir, name), err)
		}
		p.report(name, reason)
	}
	return nil
}

func (p *picker) restoreCopy(ctx context.Context, name string, s stagedClaim) error {
	if _, ok := p.reuploads.all()[name]; !ok { // it was settled before its name was held
		return nil
	}
	local, err := p.staging.read(name)
	if err != nil {
		return err
	}
	if local == nil { // the download did not finish
		return p.unstage(name)
	}
	defer local.free()
	now, err := p.system.Stat(ctx, s.Path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		_, err = writeStream(ctx, p.system, s.Path, local, false)
	case err == nil && p.inPlace && now.Version != s.Version: // it waits for its namesake
		return nil
	}
	if err != nil {
		return err
	}
	return p.unstage(name)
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
		p.reuploads.retains.Store(!removed)
		p.reuploads.removes.Store(removed)
	}
	if state == fileChanged && p.inPlace && p.reuploads.removes.Load() { // the name is in use again
		return false, nil
	}
	if !removed {
		p.report(subject, "")
		err = p.unstage(c.staged.Copy)
		return state == fileIntact && err == nil, err
	}
	p.report(subject, fmt.Sprintf("the server removed %s when it was downloaded; set file.after=keep, which retains such files in the ODB", c.Name))
	c.onlyCopy = true
	_ = p.restore(context.WithoutCancel(ctx), c) // it is delivered anyway, and settling it tries again
	return true, nil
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
	return p.unstage(c.staged.Copy)
}
