package sqldb

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"signalbox.internal/odb"
)

// Source is an ODB that can be moved away: a [DB], or one that a group of replicas keeps.
type Source interface {
	// Move makes a step of a copy that moves the ODB away; it returns which ODB this is.
	Move(ctx context.Context, step MoveStep, m Move) (id string, err error)
	// Marked says how an ODB that takes no changes is marked, see [DB.Marked].
	Marked(ctx context.Context) error
	// Dump and Checksums are those of a [DB].
	Dump(ctx context.Context, w io.Writer, progress func(Progress)) (DumpSummary, error)
	Checksums(ctx context.Context) ([]TableSum, error)
}

// CopyConfig says what to copy and where.
type CopyConfig struct {
	From   Source
	To     *DB
	Target odb.DSN // of To
	// Settle makes of a database that was filled what takes its place, and returns when
	// that is on the disk: only then the old one is marked. Drop is called when it turns
	// out that it will not be used. nil does nothing.
	Settle func(ctx context.Context) error
	Drop   func() error
	// Seal makes of the target's DSN what every node of the cluster can open again
	// and nobody else; it is kept in the old database.
	Seal func(dsn string) (string, error)
	// DSN is the text of Target, and a secret.
	DSN      string
	By       string                            // who asked for it
	Progress func(phase CopyPhase, p Progress) // nil tells nobody
}

// CopyPhase is a part of a copy, in the order of their names here.
type CopyPhase string

// The phases of a copy. Until the last one the old database is what counts, and
// whatever happens leaves it as it was; from then on the new one does.
const (
	CopyFreeze CopyPhase = "freeze" // wait for the writes at work; no others begin
	CopyRows   CopyPhase = "copy"
	CopyVerify CopyPhase = "verify" // read both databases and compare
	CopySwitch CopyPhase = "switch" // mark the old one as moved
)

// CopyResult is what a copy did.
type CopyResult struct {
	ID     string        `json:"id"`
	To     string        `json:"to"` // without credentials
	Sum    DumpSummary   `json:"sum"`
	Frozen time.Duration `json:"frozen"` // how long nothing could be written
}

// Copy moves an ODB to another database that is empty: it freezes the old one,
// copies all of it, compares both, and marks the old one as moved. From then on
// the old database takes no changes, and its [DB.Revision] says where the ODB
// is. The new one has to be put into use with [DB.Arrive], which Copy does too.
//
// An error before the mark leaves the old database as it was and empties the new
// one. When this process dies before the mark, the old database opens by itself
// within seconds, and the next Copy empties the new one. One copy runs at a time.
func Copy(ctx context.Context, cfg CopyConfig) (CopyResult, error) {
	sealed, err := cfg.Seal(cfg.DSN)
	if err != nil {
		return CopyResult{}, fmt.Errorf("encrypt the new ODB address: %w", err)
	}
	c := copier{
		CopyConfig: cfg, lasts: usualFreeze,
		mark: Move{Copy: odb.NewID(), To: cfg.Target.Kind + " " + cfg.Target.Where(), DSN: sealed, By: cfg.By},
	}
	if db, ok := cfg.From.(*DB); ok {
		c.lasts = db.freezeFor
	}
	if c.Progress == nil {
		c.Progress = func(CopyPhase, Progress) {}
	}
	res := CopyResult{ID: c.mark.Copy, To: c.mark.To}
	c.Progress(CopyFreeze, Progress{})
	// Before the freeze, so that what cannot work stops nobody.
	if err := c.ready(ctx); err != nil {
		return res, errors.Join(err, c.drop())
	}
	if c.odb, err = c.From.Move(ctx, MoveFreeze, Move{Copy: c.mark.Copy, To: c.mark.To, By: c.By}); err != nil {
		return res, errors.Join(err, c.drop())
	}
	began := time.Now()
	if res.Sum, err = c.renewed(ctx); err != nil {
		if moved, uerr := c.undo(ctx); !moved {
			return res, errors.Join(err, uerr)
		}
	}
	res.Frozen = time.Since(began)
	if err := c.To.Arrive(context.WithoutCancel(ctx), c.mark.Copy); err != nil {
		// It counts all the same; who opens the new one tries again.
		c.To.log.WarnContext(ctx, "cannot mark new database as active yet", "error", err)
	}
	return res, nil
}

type copier struct {
	CopyConfig
	mark  Move
	odb   string        // which ODB it is
	lasts time.Duration // how long a freeze lasts that is not renewed
}

// ready finds out whether the new database would take the copy.
func (c *copier) ready(ctx context.Context) error {
	return c.To.look(ctx, "inspect the new database", c.To.where, func(t *tx) error {
		m, there, err := t.readMark(markArriving)
		if err != nil || there {
			if there && m.ODB != "" {
				var id string
				id, err = c.From.Move(ctx, MoveLook, Move{})
				if err == nil && m.ODB != id {
					err = odb.Errorf(odb.Conflict, "inspect the new database", c.To.where, "it contains a copy of another ODB (by %s); empty it first", m.By)
				}
			}
			return err
		}
		return t.onlyEmpty()
	})
}

// renewed copies while the freeze is renewed; without it nothing goes on.
func (c *copier) renewed(ctx context.Context) (DumpSummary, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	done := make(chan struct{})
	defer func() { cancel(nil); <-done }()
	go func() {
		defer close(done)
		tick := time.NewTicker(c.lasts / 5)
		defer tick.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
			}
			if _, err := c.From.Move(ctx, MoveRenew, c.mark); odb.KindOf(err) == odb.Conflict {
				cancel(err)
				return
			}
		}
	}()
	sum, err := c.move(ctx)
	if cause := context.Cause(ctx); err != nil && cause != nil {
		err = cause
	}
	return sum, err
}

// move copies, compares, and marks the old database.
func (c *copier) move(ctx context.Context) (DumpSummary, error) {
	r, w := io.Pipe()
	var g errgroup.Group
	g.Go(func() error {
		_, err := c.From.Dump(ctx, w, nil)
		return w.CloseWithError(err)
	})
	sum, err := c.To.restore(ctx, r, func(p Progress) { c.Progress(CopyRows, p) }, framed{c.clear, c.arriving})
	if err = errors.Join(err, r.CloseWithError(err), g.Wait()); err != nil {
		return sum, err
	}
	c.Progress(CopyVerify, Progress{Rows: sum.Rows})
	old, err := c.From.Checksums(ctx)
	if err != nil {
		return sum, err
	}
	fresh, err := c.To.Checksums(ctx)
	if err != nil {
		return sum, err
	}
	if !slices.Equal(old, fresh) {
		return sum, odb.Errorf(odb.Internal, "copy ODB", c.To.where, "the databases differ: the source has %v, the target has %v", old, fresh)
	}
	if c.Settle != nil {
		if err := c.Settle(ctx); err != nil {
			return sum, err
		}
	}
	c.Progress(CopySwitch, Progress{Rows: sum.Rows})
	return sum, c.commit(ctx)
}

// commit marks the old database. When it cannot be known whether that came to
// be, the database is asked; until it answers nothing is undone.
func (c *copier) commit(ctx context.Context) error {
	_, err := c.From.Move(ctx, MoveAway, c.mark)
	if odb.KindOf(err) != odb.Unavailable || err == nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), c.lasts)
	defer cancel()
	for attempt := 1; ; attempt++ {
		marked := c.From.Marked(ctx)
		m, ok := errors.AsType[*odb.Moved](marked)
		_, frozen := errors.AsType[*odb.Frozen](marked)
		switch {
		case ok && m.Copy == c.mark.Copy:
			return nil
		case marked == nil || frozen || pause(ctx, 10*min(attempt, 10)) != nil:
			return err
		}
	}
}

// clear empties the new database when a copy of this ODB filled it that came to
// nothing.
func (c *copier) clear(t *tx) error {
	m, there, err := t.readMark(markArriving)
	if err != nil || !there || m.ODB != c.odb {
		return err
	}
	return t.discard()
}

// discard empties a database that arrived and never was in use.
func (t *tx) discard() error {
	if ok, err := t.turn(modeArriving, modeOpen); err != nil || !ok {
		return err
	}
	for _, tab := range slices.Backward(tables()) {
		if _, err := t.sql.ExecContext(t.ctx, tab.clears()); err != nil {
			return fmt.Errorf("empty %s: %w", tab.name, err)
		}
	}
	return nil
}

// arriving marks the new database, so that nobody uses it before the old one is
// marked.
func (c *copier) arriving(t *tx) error {
	if ok, err := t.turn(modeOpen, modeArriving); err != nil || !ok {
		return errors.Join(err, t.closedFault())
	}
	return t.writeMark(markArriving, mark{Copy: c.mark.Copy, ODB: c.odb, By: c.By}, 0)
}

// undo opens the old database and empties the new one, unless it finds that the
// mark was made after all.
func (c *copier) undo(ctx context.Context) (moved bool, err error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), c.lasts)
	defer cancel()
	if _, err := c.From.Move(ctx, MoveThaw, c.mark); err != nil {
		return false, fmt.Errorf("the ODB rejects changes for up to %s more: %w", c.lasts, err)
	}
	if m, ok := errors.AsType[*odb.Moved](c.From.Marked(ctx)); ok && m.Copy == c.mark.Copy {
		return true, nil
	}
	err = c.To.ungated(ctx, "empty the new database", func(t *tx) error {
		m, there, err := t.readMark(markArriving)
		if err != nil || !there || m.Copy != c.mark.Copy {
			return err
		}
		return t.discard()
	})
	return false, errors.Join(err, c.drop())
}

func (c *copier) drop() error {
	if c.Drop == nil {
		return nil
	}
	return c.Drop()
}
