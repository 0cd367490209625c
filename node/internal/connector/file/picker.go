package file

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/platform/resumable"
)

// The folders that a channel creates next to its files.
const (
	workFolder   = "work"   // work/NODE/CHANNEL has the files that are being processed
	doneFolder   = "done"   // done/DATE has the processed files
	failedFolder = "failed" // has the failed files and their error records

	discardedFolder = "discarded" // discarded/DATE has failed files that an operator has discarded
)

// picker is the source of a channel that moves or deletes its files. A node claims a file by
// renaming it into its work folder: of several nodes one succeeds, and one that was killed finds
// its files there. In an [ObjectStore], the only consumer processes files in place instead.
type picker struct {
	*poller
	node, work string
	inPlace    bool
	exclusive  bool
	left       func(node string) bool
	upgrading  func() bool
	reuploads  reuploads
	nextSweep  time.Time // of unused journals; only Next uses it
}

func newPicker(ctx context.Context, base *poller, node string, channel connector.Subscription) (connector.Source, error) {
	p := &picker{poller: base, node: node, work: path.Join(workFolder, node, channel.Name), exclusive: channel.Exclusive, left: channel.Left, upgrading: channel.Upgrading}
	if _, p.inPlace = p.system.(ObjectStore); p.inPlace {
		p.work = "."
		if err := p.Probe(ctx); err != nil {
			return nil, err
		}
	}
	for _, folder := range []string{p.work, doneFolder, failedFolder} { // before a file is claimed that could not go there
		if err := p.system.MakeFolder(ctx, folder); err != nil {
			return nil, fmt.Errorf("create folder %s: %w; if the folder is read-only, set file.after=keep; if files can only be deleted, set file.after=delete and file.in_place=true", folder, err)
		}
	}
	if err := p.separateWorkFolder(ctx); err != nil {
		return nil, fmt.Errorf("create folder %s: %w", p.work, err)
	}
	if err := p.loadStaged(channel.Dir); err != nil {
		return nil, fmt.Errorf("read the node's copies of downloaded files: %w", err)
	}
	return p, nil
}

// Next implements [connector.Source].
func (p *picker) Next(ctx context.Context) (*connector.Delivery, error) {
	return p.poll(ctx, p.look, p.take)
}

// look queues the files that were left in the work folder, and those that are complete.
func (p *picker) look(ctx context.Context) error {
	if err := p.restoreStaged(ctx); err != nil {
		return err
	}
	if err := p.adoptOrphans(ctx); err != nil {
		return err
	}
	if err := p.sweepJournals(ctx); err != nil {
		return err
	}
	held := p.holding() // first: a file that is settled during the listing is not left over
	left, err := p.claims(ctx)
	if err != nil {
		return err
	}
	listing, _, err := p.incoming(ctx)
	if err != nil {
		return err
	}
	files, markers := p.wanted(listing)
	p.order(left)
	for _, f := range left {
		if !held[f.Name] {
			p.queue = append(p.queue, candidate{f, true, markers.of(p.pathOf(f.Name))})
		}
	}
	p.enqueue(slices.DeleteFunc(files, func(f Info) bool { return p.inPlace && held[f.Name] }), markers)
	return nil
}

// claims lists the node's work folder.
func (p *picker) claims(ctx context.Context) ([]Info, error) {
	if p.inPlace {
		return nil, nil
	}
	return p.files(ctx, p.work)
}

// take claims and reads a file whose name is held.
func (p *picker) take(ctx context.Context, c candidate) (*connector.Delivery, error) {
	if !c.claimed && !p.inPlace {
		if err := p.moveToWork(ctx, c.Path, c.Name); err != nil {
			return nil, err
		}
	}
	if !p.inPlace {
		c.Path = path.Join(p.work, c.Name)
	}
	taken := claim{Info: c.Info, id: messageID(c.Info), failedAs: c.Name, interrupted: c.claimed, inPlace: p.inPlace, marked: c.marked, held: c.Name}
	d, err := p.deliver(ctx, taken)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", c.Path, err)
	}
	switch {
	case d == nil && p.inPlace:
		return nil, nil
	case d == nil: // the sender is still writing, so its marker still exists
		return nil, p.moveBack(ctx, c.Name)
	case !p.inPlace:
		if err := p.dropMarker(ctx, c.marked); err != nil {
			return nil, err
		}
	}
	recorded, _ := p.failedBefore(ctx, taken)
	d.Redelivered, d.QueueEntry = c.claimed || recorded, resumable.EntryByFlag
	if p.inPlace { // no claim shows an earlier delivery
		d.QueueEntry = resumable.EntryByID
	}
	return d, nil
}

// moveToWork claims a file with an atomic rename, which succeeds on one node only. The
// caller holds the name.
func (p *picker) moveToWork(ctx context.Context, from, name string) error {
	to := path.Join(p.work, name)
	switch _, err := p.system.Stat(ctx, to); {
	case err == nil || p.isStaged(to):
		return errNameInUse
	case fatal(ctx, err):
		return err
	}
	if err := p.system.Replace(ctx, from, to); err != nil {
		return fmt.Errorf("move to %s: %w", p.work, err)
	}
	return nil
}

// moveBack returns a file from the work folder, unless its name is in use.
func (p *picker) moveBack(ctx context.Context, name string) error {
	if err := p.unstagePath(ctx, path.Join(p.work, name)); err != nil {
		return err
	}
	from, to := path.Join(p.work, name), p.pathOf(name)
	err := p.system.Rename(ctx, from, to)
	if errors.Is(err, fs.ErrNotExist) && path.Dir(to) != "." { // the sender may have removed the empty folder
		err = place(ctx, p.system, from, to, false)
	}
	if err == nil || errors.Is(err, fs.ErrExist) || errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return fmt.Errorf("move the file %s back: %w", name, err)
}

// Backlog implements [connector.Measurer].
func (p *picker) Backlog(ctx context.Context) (connector.Backlog, error) {
	held := p.holding()
	listing, _, err := p.incoming(ctx)
	return p.backlog(listing, func(f Info) bool { return p.inPlace && held[f.Name] }), err
}

// Close implements [connector.Source]. It returns unsettled files to all nodes.
func (p *picker) Close() error {
	ctx, cancel := p.closing()
	defer cancel()
	defer p.freeCopies()
	processed := p.retryUnsettled(ctx)
	if err := p.restoreStaged(ctx); err != nil { // first, or a file that is moved back would count as removed
		return err
	}
	left, err := p.claims(ctx)
	for _, f := range left {
		if u, ok := processed[f.Name]; ok { // other nodes would process it again
			err = errors.Join(err, fmt.Errorf("move the processed file %s: %w", f.Path, u.err))
			continue
		}
		marked, markErr := p.restoreMarker(ctx, p.pathOf(f.Name))
		if marked {
			markErr = p.moveBack(ctx, f.Name)
		}
		err = errors.Join(err, markErr)
	}
	return err
}
