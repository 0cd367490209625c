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
)

// The folders that a channel makes beside the files which it takes.
const (
	workFolder   = "work"   // work/NODE/CHANNEL has the files that a service works on
	doneFolder   = "done"   // done/DATE has those that it has taken
	failedFolder = "failed" // has the others, each with the reason beside it

	discardedFolder = "discarded" // discarded/DATE has failed files that an operator has discarded
)

// picker is the source of a channel that takes files. Whoever moves a file into a folder
// of its own has it: of several nodes one succeeds, and one that was killed finds its
// files there.
type picker struct {
	system  System
	channel string
	spec    *odb.ChannelSpec
	pattern glob.Pattern
	work    string
	settled map[string]sighting // by name, since the last look; only Next uses it
	queue   []candidate         // so does it this
	next    time.Time           // and this: when the folder is looked at again

	mu        sync.Mutex
	held      map[string]bool      // names of deliveries that are not settled
	skipped   map[string]error     // files that could not be taken, by name
	unsettled map[string]unsettled // by name
}

// sighting is a file as it was seen first.
type sighting struct {
	Info
	since time.Time
}

// candidate is a file to take.
type candidate struct {
	Info
	claimed bool // it is in the work folder
}

// Receive begins to take files for a channel on the node of that name.
func Receive(ctx context.Context, s System, node string, channel odb.Named[*odb.ChannelSpec]) (connector.Source, error) {
	pattern, err := glob.Compile(DecodeName(channel.S.File.Pattern))
	if err != nil {
		return nil, fmt.Errorf("file.pattern: %w", err)
	}
	p := &picker{
		pattern: pattern, system: s, channel: channel.Name, spec: channel.S, work: path.Join(workFolder, node, channel.Name),
		held: map[string]bool{}, skipped: map[string]error{}, unsettled: map[string]unsettled{},
	}
	for _, folder := range []string{p.work, doneFolder, failedFolder} { // before a file is taken that could not go there
		if err := s.MakeFolder(ctx, folder); err != nil {
			return nil, fmt.Errorf("create folder %s: %w", folder, err)
		}
	}
	return p, nil
}

// Next implements [connector.Source].
func (p *picker) Next(ctx context.Context) (*connector.Delivery, error) {
	for {
		for len(p.queue) > 0 {
			next := p.queue[0]
			p.queue = p.queue[1:]
			d, err := p.take(ctx, next)
			if err != nil && fatal(ctx, err) {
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
		timer := time.NewTimer(time.Until(p.next))
		select {
		case <-ctx.Done():
			timer.Stop()
			return nil, ctx.Err()
		case <-timer.C:
		}
		if err := p.look(ctx); err != nil {
			return nil, err
		}
	}
}

// look queues the files that can be taken: those that an earlier life of the node had, and
// those that have not changed for long enough. It says when the next look is due.
func (p *picker) look(ctx context.Context) error {
	p.retryUnsettled(ctx)
	held := p.holding() // first: one that is settled during the look is not left over
	left, err := p.files(ctx, p.work)
	if err != nil {
		return err
	}
	for _, f := range left {
		if !held[f.Name] {
			p.queue = append(p.queue, candidate{f, true})
		}
	}
	all, err := p.files(ctx, ".")
	if err != nil {
		return err
	}
	now, wait, seen := time.Now(), p.spec.File.Every.Std(), make(map[string]sighting, len(all))
	for _, f := range all {
		if !p.wants(f.Name) {
			continue
		}
		s, known := p.settled[f.Name]
		if !known || !same(s.Info, f) {
			s = sighting{f, now}
		}
		seen[f.Name] = s
		if rest := p.spec.File.Settle.Std() - now.Sub(s.since); rest > 0 {
			wait = min(wait, rest)
			continue
		}
		p.queue = append(p.queue, candidate{f, false})
	}
	p.settled, p.next = seen, now.Add(wait)
	p.forgetSkipped()
	return nil
}

// files lists the files of a folder by name. A link is none: moved, it leads elsewhere.
func (p *picker) files(ctx context.Context, folder string) ([]Info, error) {
	all, err := p.system.List(ctx, folder)
	if err != nil {
		return nil, fmt.Errorf("list folder %s: %w", folder, err)
	}
	all = slices.DeleteFunc(all, func(i Info) bool { return i.Folder || i.Link })
	slices.SortFunc(all, byName)
	return all, nil
}

// wants reports whether the channel takes files of that name.
func (p *picker) wants(name string) bool {
	return p.pattern.Match(DecodeName(name)) && !ignored(name)
}

// same reports whether a file has not changed.
func same(x, y Info) bool { return x.Size == y.Size && x.Modified.Equal(y.Modified) }

var errNameInUse = errors.New("a file with this name is being processed; try again when it is done")

// take makes a file this node's and reads it; nil when it cannot be taken now.
func (p *picker) take(ctx context.Context, c candidate) (d *connector.Delivery, err error) {
	if !p.hold(c.Name) {
		return nil, errNameInUse
	}
	defer func() {
		if d == nil {
			p.release(c.Name)
		}
	}()
	if !c.claimed {
		if err := p.moveToWork(ctx, c.Name, c.Name); err != nil {
			return nil, err
		}
	}
	c.Path = path.Join(p.work, c.Name)
	taken := claim{Info: c.Info, id: messageID(c.Info), failedAs: c.Name, interrupted: c.claimed}
	if d, err = p.deliver(ctx, taken); err != nil {
		return nil, fmt.Errorf("read %s: %w", c.Path, err)
	}
	now, err := p.system.Stat(ctx, c.Path)
	if err != nil {
		return nil, fmt.Errorf("stat %s: %w", c.Path, err)
	}
	if !same(c.Info, now) { // it was written on
		return nil, p.giveBack(ctx, c.Name)
	}
	recorded, _ := p.failedBefore(ctx, taken)
	d.Redelivered = c.claimed || recorded
	return d, nil
}

// moveToWork claims a file with an atomic rename, which succeeds on one node only. The
// caller holds the name.
func (p *picker) moveToWork(ctx context.Context, from, name string) error {
	to := path.Join(p.work, name)
	if _, err := p.system.Stat(ctx, to); err == nil {
		return errNameInUse
	}
	if err := p.system.Replace(ctx, from, to); err != nil {
		return fmt.Errorf("move to %s: %w", p.work, err)
	}
	return nil
}

// giveBack puts a file of the work folder back, unless there is another one of its name.
func (p *picker) giveBack(ctx context.Context, name string) error {
	err := p.system.Rename(ctx, path.Join(p.work, name), name)
	if err == nil || errors.Is(err, fs.ErrExist) || errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return fmt.Errorf("move the file %s back: %w", name, err)
}

// Close implements [connector.Source]: what was not settled is there for every node again.
func (p *picker) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	processed := p.retryUnsettled(ctx)
	left, err := p.files(ctx, p.work)
	for _, f := range left {
		if u, ok := processed[f.Name]; ok { // other nodes would process it again
			err = errors.Join(err, fmt.Errorf("move the processed file %s: %w", f.Path, u.err))
			continue
		}
		err = errors.Join(err, p.giveBack(ctx, f.Name))
	}
	return err
}

// hold reserves a name in the work folder; false if it is already reserved.
func (p *picker) hold(name string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	free := !p.held[name]
	p.held[name] = true
	return free
}

func (p *picker) release(name string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.held, name)
}

// holding returns the names of the deliveries that are not settled.
func (p *picker) holding() map[string]bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return maps.Clone(p.held)
}
