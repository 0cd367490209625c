package file

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"sync"
	"sync/atomic"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/platform/resumable"
)

// tracker is the source of a channel with file.after=keep or file.in_place. It creates and moves
// nothing in the folder: the outcome of each file is in a ledger, and a failed file is resent from
// where it is, or from the ledger if its server has removed it.
type tracker struct {
	*poller
	node   string
	ledger *ledger

	open    sync.Map                // the unsettled deliveries, as keys of type *tracked
	markers atomic.Pointer[markers] // of the last poll
}

var _ connector.Reclaimer = (*tracker)(nil)

func newTracker(ctx context.Context, base *poller, node string, channel connector.Subscription) (connector.Source, error) {
	if channel.Cursor == nil {
		return nil, errors.New("file.after=keep and file.in_place require a cursor in the ODB")
	}
	if _, err := base.system.Stat(ctx, "."); err != nil {
		return nil, err
	}
	l, err := loadLedger(ctx, channel.Cursor)
	if err != nil {
		return nil, err
	}
	t := &tracker{poller: base, node: node, ledger: l}
	t.staging.open(channel.Dir)
	return t, nil
}

// Next implements [connector.Source].
func (t *tracker) Next(ctx context.Context) (*connector.Delivery, error) {
	return t.poll(ctx, t.look, t.take)
}

func (t *tracker) look(ctx context.Context) error {
	unsaved := t.eachOpen(ctx, t.save) != nil
	held := t.holding() // first: a file that is deleted during the listing is not new
	listing, complete, err := t.incoming(ctx)
	if err != nil {
		return err
	}
	if unsaved { // the next download could be lost too
		t.enqueue(nil, markers{})
		return nil
	}
	if err := t.prune(ctx, listing, complete); err != nil {
		return err
	}
	t.staging.sweep(t.ledger.needsCopy)
	queued := map[string]bool{}
	for _, r := range slices.Concat(t.ledger.retainedFiles(), t.ledger.startedDownloads()) {
		queued[r.id()] = true
		if r.waiting() {
			t.queue = append(t.queue, candidate{Info: r.info(), claimed: true})
		}
	}
	files, markers := t.wanted(listing)
	files = slices.DeleteFunc(files, func(f Info) bool { return t.spec.File.InPlace && held[f.Name] })
	t.enqueue(slices.DeleteFunc(slices.Clone(files), func(f Info) bool { return queued[messageID(f)] || t.known(f) }), markers)
	if t.spec.File.InPlace {
		t.markers.Store(&markers)
		t.resumeDeletions(ctx, files)
	}
	return nil
}

// prune removes from the ledger what no file needs. An incomplete listing does not show that.
func (t *tracker) prune(ctx context.Context, listing []Info, complete bool) error {
	listing = slices.Clone(listing)
	_ = t.eachOpen(ctx, func(_ context.Context, c *tracked) error { // first: settling one can retain it
		listing = append(listing, c.Info)
		return nil
	})
	for _, r := range t.ledger.startedDownloads() {
		listing = append(listing, r.info(), r.removed(r.info()))
	}
	for _, r := range t.ledger.retainedFiles() {
		if !r.Done {
			listing = append(listing, r.info())
		} else if err := t.ledger.forget(ctx, r); err != nil {
			return fmt.Errorf("delete the copy of %s: %w", r.File.Name, err)
		}
	}
	if !complete {
		return nil
	}
	return t.ledger.prune(ctx, listing)
}

// withRetained lists the files of the folder, and those that only the ODB has.
func (t *tracker) withRetained(ctx context.Context) ([]Info, error) {
	listing, _, err := t.incoming(ctx)
	listing = slices.DeleteFunc(listing, func(f Info) bool {
		_, ok := t.ledger.retainedFile(messageID(f))
		return ok
	})
	for _, r := range t.ledger.retainedFiles() {
		listing = append(listing, r.info())
	}
	return listing, err
}

// known reports whether this version of a file was processed or has failed.
func (t *tracker) known(f Info) bool {
	_, ok := t.ledger.outcome(messageID(f))
	return ok
}

// take reads a file whose name is held.
func (t *tracker) take(ctx context.Context, c candidate) (*connector.Delivery, error) {
	if t.known(c.Info) { // it was settled while it was queued
		return nil, nil
	}
	d, err := t.deliver(ctx, c.Info, false)
	if d != nil {
		d.Redelivered, d.QueueEntry = c.claimed, resumable.EntryByID
	}
	return d, err
}

// deliver returns nil if the file has changed.
func (t *tracker) deliver(ctx context.Context, f Info, resend bool) (d *connector.Delivery, err error) {
	c := &tracked{claim: claim{Info: f, id: messageID(f), inPlace: true, held: f.Name}, named: resend, resend: resend}
	intact, err := t.load(ctx, c)
	if intact && err == nil {
		d, err = t.read(ctx, &c.claim)
	}
	if intact && err == nil && c.local == nil && c.fault == nil {
		intact, err = t.unchanged(ctx, f)
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", f.Path, err)
	}
	if !intact {
		return nil, t.abandon(ctx, c)
	}
	id := c.id
	t.open.Store(c, nil)
	d.Settle = func(ctx context.Context, v connector.Verdict, reply []byte) error {
		recorded, remove := false, t.deletion(c.Info)
		t.finish(ctx, f.Name, func(ctx context.Context) error {
			if !recorded {
				if err := t.settle(ctx, c, v, reply); err != nil {
					return err
				}
			}
			recorded = true
			if v == connector.Done && t.spec.File.InPlace {
				return remove(ctx)
			}
			return nil
		})
		return nil
	}
	if d.Stream != nil {
		d.Stream.Journal = func(ctx context.Context) (connector.Journal, error) {
			return newSegmented(ctx, ledgerSegments{t.ledger, id}), nil
		}
		d.Stream.Rejects = func(context.Context, io.Reader) (string, error) { return "", fs.ErrPermission }
		d.Stream.FailPart = func(context.Context, connector.Part, func(*connector.Delivery) []byte) error { return fs.ErrPermission }
	}
	return d, nil
}

func (t *tracker) settle(ctx context.Context, c *tracked, v connector.Verdict, reply []byte) error {
	o := outcome{ID: c.id, Delete: v == connector.Done && t.spec.File.InPlace}
	if v == connector.Done {
		c.mu.Lock()
		c.unsaved = false
		c.mu.Unlock()
		t.report(c.id, "")
	} else if err := t.secure(ctx, c); err != nil {
		return err
	}
	if v == connector.Dead {
		if err := json.Unmarshal(reply, &o.Failure); err != nil {
			return fmt.Errorf("read the failure of %s: %w", c.id, err)
		}
	}
	if v != connector.Returned {
		if err := t.ledger.record(ctx, o); err != nil {
			return err
		}
	}
	t.open.Delete(c)
	t.staging.sweep(t.ledger.needsCopy)
	return nil
}

// Backlog implements [connector.Measurer].
func (t *tracker) Backlog(ctx context.Context) (connector.Backlog, error) {
	held := t.holding()
	listing, err := t.withRetained(ctx)
	return t.backlog(listing, func(f Info) bool { return held[f.Name] || t.known(f) }), err
}

// Inspect implements [connector.Inspector].
func (t *tracker) Inspect(context.Context) []connector.Stuck {
	if t.spec.File.InPlace {
		return t.ownStuck("delete it or record it in the ODB", "check the permission to delete files, and the ODB")
	}
	return t.ownStuck("record it in the ODB", "check the ODB")
}

// Close implements [connector.Source].
func (t *tracker) Close() (err error) {
	ctx, cancel := t.closing()
	defer cancel()
	defer t.staging.sweep(t.ledger.needsCopy)
	defer t.freeCopies()
	for name, u := range t.retryUnsettled(ctx) {
		err = errors.Join(err, fmt.Errorf("settle the processed file %s: %w", name, u.err))
	}
	return errors.Join(err, t.eachOpen(ctx, t.secure))
}

// Remedy implements [connector.Keeper].
func (*tracker) Remedy() string {
	return "replace the file with a corrected one"
}

// Failures implements [connector.Keeper]. The ID of a failure is the name of its file.
func (t *tracker) Failures(_ context.Context, most int) ([]connector.Failure, error) {
	all := t.ledger.failures()
	slices.SortFunc(all, func(x, y connector.Failure) int { return y.At.Compare(x.At) })
	return all[:min(len(all), most)], nil
}

// findDead returns the file of a failed message, unless it has changed or vanished.
func (t *tracker) findDead(ctx context.Context, id string) (Info, error) {
	if o, ok := t.ledger.outcome(id); !ok || o.Failure == nil {
		return Info{}, connector.ErrNotDead
	}
	if r, ok := t.ledger.retainedFile(id); ok {
		return r.info(), nil
	}
	name := originalName(id)
	f, state, err := t.lookUp(ctx, t.pathOf(name), func(f Info) bool {
		f.Name = name
		return messageID(f) == id
	})
	f.Name = name
	if err == nil && state != fileIntact {
		return Info{}, connector.ErrNotDead
	}
	return f, err
}

// IsDead implements [connector.Reclaimer].
func (t *tracker) IsDead(ctx context.Context, id string) (bool, error) {
	_, err := t.findDead(ctx, id)
	if errors.Is(err, connector.ErrNotDead) {
		return false, nil
	}
	return err == nil, err
}

// Reclaim implements [connector.Reclaimer].
func (t *tracker) Reclaim(ctx context.Context, id string) (d *connector.Delivery, err error) {
	if !t.hold(originalName(id)) {
		return nil, connector.ErrNotDead
	}
	f, err := t.findDead(ctx, id)
	if err == nil {
		d, err = t.deliver(ctx, f, true)
	}
	if d == nil {
		t.release(originalName(id))
		return nil, cmp.Or(err, connector.ErrNotDead)
	}
	d.Redelivered = true
	return d, nil
}

// Discard implements [connector.Reclaimer]. The file then counts as processed.
func (t *tracker) Discard(ctx context.Context, id string) error {
	if !t.hold(originalName(id)) {
		return connector.ErrNotDead
	}
	defer t.release(originalName(id))
	if o, ok := t.ledger.outcome(id); !ok || o.Failure == nil {
		return connector.ErrNotDead
	}
	return t.ledger.record(ctx, outcome{ID: id})
}
