package file

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/platform/glob"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/lease"
)

// Receive starts the source of a file channel on the named node.
func Receive(ctx context.Context, s System, node string, channel connector.Subscription) (connector.Source, error) {
	p, err := newPoller(s, channel)
	if err != nil {
		return nil, err
	}
	if Tracked(channel.S) {
		return newTracker(ctx, p, node, channel)
	}
	return newPicker(ctx, p, node, channel)
}

// newPoller does no I/O.
func newPoller(s System, channel connector.Subscription) (*poller, error) {
	pattern, err := glob.Compile(DecodeName(channel.S.File.Pattern))
	if err != nil {
		return nil, fmt.Errorf("file.pattern: %w", err)
	}
	p := &poller{
		system: s, channel: channel.Name, channelID: channel.ID, spec: channel.S, pattern: pattern, marker: parseMarker(channel.S.File.DoneFile, Tracked(channel.S)),
		held: map[string]bool{}, skipped: map[string]error{}, unsettled: map[string]unsettled{},
		downloads: downloadsOf(s), copies: map[string]*localCopy{}, problems: map[string]connector.Stuck{}, now: channel.ClusterTime, dir: channel.Dir,
		lapsed: channel.Lapsed,
	}
	if p.downloads == nil {
		p.now = time.Now
	}
	return p, nil
}

// Tracked reports whether a channel records its files in the ODB instead of moving them. Such a
// channel needs a single consumer and a cursor; see [connector.Singleton].
func Tracked(channel *odb.ChannelSpec) bool {
	return channel.File.After == "keep" || channel.File.InPlace
}

// SingleConsumer reports whether only one node at a time may poll a folder that all nodes share.
// Files that run concurrently have no order for a single consumer to preserve.
func SingleConsumer(channel *odb.ChannelSpec) bool {
	return Tracked(channel) || channel.File.OldestFirst && channel.MaxInFlight <= 1
}

// poller finds the files of a channel that are complete. It is the common part of [picker] and
// [tracker].
type poller struct {
	system    System
	channel   string
	channelID string
	spec      *odb.ChannelSpec
	pattern   glob.Pattern
	marker    marker
	lapsed    func() bool // see [connector.Subscription.Lapsed]

	downloads *Downloads // nil for a local folder
	staging   staging
	dir       string // see [connector.Subscription.Dir]
	// now is compared with modification times. It is the cluster's clock, except for a local
	// folder, whose times come from this host's.
	now func() time.Time

	// Only Next uses these.
	settled map[string]sighting // by name, since the last poll
	queue   []candidate
	next    time.Time // of the next poll

	mu        sync.Mutex
	held      map[string]bool            // names of deliveries that are not settled
	skipped   map[string]error           // files that could not be delivered, by name
	unsettled map[string]unsettled       // by name
	copies    map[string]*localCopy      // by held name
	problems  map[string]connector.Stuck // other reasons for Inspect, by subject
}

// sighting is a file as it was first seen.
type sighting struct {
	Info
	since time.Time
}

// candidate is a file to deliver.
type candidate struct {
	Info
	claimed bool // it is in the work folder, or retained in the ODB
	marked  marked
}

var errNameInUse = errors.New("a file with this name is being processed; try again when it is done")

// poll returns the next delivery. look fills the queue, and take returns nil for a file that
// cannot be delivered now.
func (p *poller) poll(ctx context.Context, look func(context.Context) error, take func(context.Context, candidate) (*connector.Delivery, error)) (*connector.Delivery, error) {
	for {
		for len(p.queue) > 0 {
			if err := p.checkLease(); err != nil {
				return nil, err
			}
			next := p.queue[0]
			p.queue = p.queue[1:]
			if !p.hold(next.Name) {
				continue
			}
			d, err := take(ctx, next)
			if d == nil {
				p.release(next.Name)
			}
			if p.failsConnection(ctx, next.Name, err) {
				return nil, err
			}
			if errors.Is(err, fs.ErrNotExist) || errors.Is(err, errNameInUse) {
				err = nil // another node was faster, or the file waits for its namesake
			}
			p.noteTake(next.Name, err)
			if d != nil {
				return d, nil
			}
		}
		if !backoff.Sleep(ctx, time.Until(p.next)) {
			return nil, ctx.Err()
		}
		if err := p.checkLease(); err != nil {
			return nil, err
		}
		p.retryUnsettled(ctx)
		if err := look(ctx); err != nil {
			return nil, err
		}
	}
}

// checkLease prevents a node that was frozen from claiming the files of its successor.
func (p *poller) checkLease() error {
	if p.lapsed != nil && p.lapsed() {
		return lease.ErrLost
	}
	return nil
}

// enqueue queues the files that have not changed for file.settle, and schedules the next poll.
func (p *poller) enqueue(files []Info, markers markers) {
	now, wait, seen := time.Now(), p.spec.File.Every.Std(), make(map[string]sighting, len(files))
	p.order(files)
	for _, f := range files {
		s, known := p.settled[f.Name]
		if !known || !same(s.Info, f) {
			s = sighting{f, now}
		}
		seen[f.Name] = s
		if rest := p.spec.File.Settle.Std() - now.Sub(s.since); rest > 0 {
			wait = min(wait, rest)
			continue
		}
		p.queue = append(p.queue, candidate{Info: f, marked: markers.of(f.Path)})
	}
	p.settled, p.next = seen, now.Add(wait)
	p.forgetSkipped()
}

// order sorts files that are listed by name into the order of their delivery.
func (p *poller) order(files []Info) {
	if p.spec.File.OldestFirst {
		slices.SortFunc(files, byModified)
	}
}

// files lists the files of a folder by name. It omits links, whose target changes when they move.
func (p *poller) files(ctx context.Context, folder string) ([]Info, error) {
	all, _, err := p.listFiles(ctx, folder)
	return all, err
}

// listFiles reports an incomplete listing as a problem and returns its files, because processing
// them can make room for the others.
func (p *poller) listFiles(ctx context.Context, folder string) (all []Info, complete bool, err error) {
	all, err = p.system.List(ctx, folder)
	switch {
	case errors.Is(err, ErrIncomplete):
		p.report("list "+folder, fmt.Sprintf("cannot see all files in the folder %q: %v", folder, err))
	case err != nil:
		return nil, false, fmt.Errorf("list folder %s: %w", folder, err)
	default:
		p.report("list "+folder, "")
	}
	all = slices.DeleteFunc(all, func(i Info) bool { return i.Folder || i.Link })
	slices.SortFunc(all, byName)
	return all, err == nil, nil
}

// matching returns the files of a listing that match the channel's pattern.
func (p *poller) matching(listing []Info) (files []Info) {
	for _, f := range listing {
		name := path.Base(p.pathOf(f.Name))
		if p.pattern.Match(DecodeName(name)) && !ignored(name) && !IsUploading(p.system, name) && !p.marker.matches(name) {
			files = append(files, f)
		}
	}
	return files
}

// wanted returns the matching files that have their marker.
func (p *poller) wanted(listing []Info) ([]Info, markers) {
	files := p.matching(listing)
	found := p.marker.find(listing, files)
	return slices.DeleteFunc(files, func(f Info) bool { return !found.ready(f) }), found
}

// same reports whether a file has not changed.
func same(x, y Info) bool {
	return x.Size == y.Size && x.Modified.Equal(y.Modified) && x.Version == y.Version
}

// fileState is what has become of a file since it was listed.
type fileState int

const (
	fileIntact fileState = iota + 1
	fileChanged
	fileGone
)

// lookUp finds a file and tests whether it is the expected version. Some servers report other sizes
// or times for one file than in a listing, so the listing decides if the two disagree.
func (p *poller) lookUp(ctx context.Context, name string, expected func(Info) bool) (Info, fileState, error) {
	now, err := p.system.Stat(ctx, name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return Info{}, fileGone, nil
	case err != nil:
		return Info{}, 0, fmt.Errorf("stat %s: %w", name, err)
	case expected(now):
		return now, fileIntact, nil
	case p.downloads == nil:
		return Info{}, fileChanged, nil
	}
	listing, err := p.files(ctx, path.Dir(name))
	if err != nil {
		return Info{}, 0, err
	}
	if i := slices.IndexFunc(listing, func(f Info) bool { return f.Path == name && expected(f) }); i >= 0 {
		return listing[i], fileIntact, nil
	}
	return Info{}, fileChanged, nil
}

func (p *poller) stateOf(ctx context.Context, f Info) (fileState, error) {
	_, state, err := p.lookUp(ctx, f.Path, func(now Info) bool { return same(f, now) })
	return state, err
}

// unchanged reports whether a file still exists as it was seen.
func (p *poller) unchanged(ctx context.Context, f Info) (bool, error) {
	state, err := p.stateOf(ctx, f)
	return state == fileIntact, err
}

// Probe implements [connector.Prober]. On a slow line, a request can wait behind a transfer for
// longer than a probe may take, so a transfer that makes progress is sufficient.
func (p *poller) Probe(ctx context.Context) error {
	if s, ok := p.system.(Transferring); ok && s.Transferring() {
		return nil
	}
	_, err := p.system.Stat(ctx, ".")
	return err
}

// backlog measures the matching files, except those for which skip is true. It includes files
// that wait for their marker, so that a wrong file.done_file is visible.
func (p *poller) backlog(listing []Info, skip func(Info) bool) (b connector.Backlog) {
	for _, f := range slices.DeleteFunc(p.matching(listing), skip) {
		b.Messages++
		b.Oldest = max(b.Oldest, p.now().Sub(f.Modified))
	}
	return b
}

// closing returns the context of a source's last operations.
func (p *poller) closing() (context.Context, context.CancelFunc) {
	if _, local := p.system.(Journals); local {
		return context.WithTimeout(context.Background(), 10*time.Second)
	}
	return context.WithTimeout(context.Background(), 3*time.Second)
}

// hold reserves a name; false if it is already reserved.
func (p *poller) hold(name string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	free := !p.held[name]
	p.held[name] = true
	return free
}

func (p *poller) release(name string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.copies[name].free()
	delete(p.copies, name)
	delete(p.held, name)
}

// holding returns the names of the deliveries that are not settled.
func (p *poller) holding() map[string]bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return maps.Clone(p.held)
}
