package file

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"

	"signalbox.internal/node/internal/connector"
)

// tracker is the source of a channel with file.after=keep. It never writes to the folder: the
// outcome of each file is in a ledger, and a failed file is resent from where it is.
type tracker struct {
	*poller
	ledger *ledger
}

var _ connector.Reclaimer = (*tracker)(nil)

func newTracker(ctx context.Context, base *poller, cursor connector.Cursor) (connector.Source, error) {
	if cursor == nil {
		return nil, errors.New("file.after=keep requires a cursor in the ODB")
	}
	if _, err := base.system.Stat(ctx, "."); err != nil {
		return nil, err
	}
	l, err := loadLedger(ctx, cursor)
	if err != nil {
		return nil, err
	}
	return &tracker{base, l}, nil
}

// Next implements [connector.Source].
func (t *tracker) Next(ctx context.Context) (*connector.Delivery, error) {
	return t.poll(ctx, t.look, t.take)
}

func (t *tracker) look(ctx context.Context) error {
	listing, err := t.files(ctx, ".")
	if err != nil {
		return err
	}
	if err := t.ledger.prune(ctx, listing); err != nil {
		return err
	}
	files, markers := t.wanted(listing)
	t.enqueue(slices.DeleteFunc(files, t.known), markers)
	return nil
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
	d, err := t.deliver(ctx, c.Info)
	if err != nil {
		return nil, err
	}
	if intact, err := t.unchanged(ctx, c.Info); !intact {
		return nil, err
	}
	return d, nil
}

func (t *tracker) deliver(ctx context.Context, f Info) (*connector.Delivery, error) {
	id := messageID(f)
	d, err := t.read(ctx, claim{Info: f, id: id, inPlace: true})
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", f.Path, err)
	}
	d.Settle = func(ctx context.Context, v connector.Verdict, reply []byte) error {
		t.finish(ctx, f.Name, func(ctx context.Context) error { return t.settle(ctx, id, v, reply) })
		return nil
	}
	if d.Stream != nil {
		d.Stream.Journal = func(ctx context.Context) (connector.Journal, error) {
			return newSegmented(ctx, ledgerSegments{t.ledger, id}), nil
		}
		d.Stream.Rejects = func(context.Context, io.Reader) (string, error) { return "", fs.ErrPermission }
	}
	return d, nil
}

func (t *tracker) settle(ctx context.Context, id string, v connector.Verdict, reply []byte) error {
	o := outcome{ID: id}
	if v == connector.Returned {
		return nil
	}
	if v == connector.Dead {
		if err := json.Unmarshal(reply, &o.Failure); err != nil {
			return fmt.Errorf("read the failure of %s: %w", id, err)
		}
	}
	return t.ledger.record(ctx, o)
}

// Backlog implements [connector.Measurer].
func (t *tracker) Backlog(ctx context.Context) (connector.Backlog, error) {
	held := t.holding()
	return t.backlog(ctx, func(f Info) bool { return held[f.Name] || t.known(f) })
}

// Inspect implements [connector.Inspector].
func (t *tracker) Inspect(context.Context) []connector.Stuck {
	return t.ownStuck("record it in the ODB", "check the ODB")
}

// Close implements [connector.Source].
func (t *tracker) Close() (err error) {
	ctx, cancel := t.closing()
	defer cancel()
	for name, u := range t.retryUnsettled(ctx) {
		err = errors.Join(err, fmt.Errorf("record the processed file %s: %w", name, u.err))
	}
	return err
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
	f, err := t.system.Stat(ctx, originalName(id))
	if errors.Is(err, fs.ErrNotExist) || err == nil && messageID(f) != id {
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
		d, err = t.deliver(ctx, f)
	}
	if err != nil {
		t.release(originalName(id))
		return nil, err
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
