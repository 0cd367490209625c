package service

import (
	"encoding/json"
	"sync/atomic"

	"signalbox.internal/node/library/effect"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/library/sqleffect"
)

// effects counts the operations of one call and its nested calls that may have changed
// another system. It exists only after WatchEffects, so other calls pay nothing.
type effects struct {
	owner   *Call
	outer   *effects // of the nearest calling service that watches
	running atomic.Int64
	seen    atomic.Int64
	writes  atomic.Int64 // those of seen that wrote to a device
	unknown atomic.Int64 // those of seen that the other system did not confirm
	status  atomic.Int64 // see [Call.PartnerStatus]

	connection atomic.Pointer[string] // of the last such operation
}

// WatchEffects returns a function that reports whether, from now on, this call or a call
// nested in it may have changed another system. It does not depend on what the service does
// with results and errors. [MayHaveEffect] has the rules. It is safe for concurrent use.
func (c *Call) WatchEffects() (happened func() bool) {
	if outer := c.effects.Load(); outer == nil || outer.owner != c {
		c.effects.CompareAndSwap(outer, &effects{owner: c, outer: outer})
	}
	e := c.effects.Load()
	before := e.seen.Load()
	return func() bool { return e.running.Load() > 0 || e.seen.Load() > before }
}

// WatchOtherEffects is like [Call.WatchEffects], but ignores device writes that have returned, which
// the [Tracker] records.
func (c *Call) WatchOtherEffects() (happened func() bool) {
	c.WatchEffects()
	e := c.effects.Load()
	before := e.seen.Load() - e.writes.Load()
	return func() bool { return e.running.Load() > 0 || e.seen.Load()-e.writes.Load() != before }
}

// HasUnknownEffect reports whether an operation that [Call.WatchEffects] counted is still running or
// was not confirmed by the other system.
func (c *Call) HasUnknownEffect() bool {
	e := c.effects.Load()
	return e != nil && (e.running.Load() > 0 || e.unknown.Load() > 0)
}

// NoteUnknownEffect is like [Call.NoteEffect], for an operation that the other system did not confirm.
func (c *Call) NoteUnknownEffect() {
	c.NoteEffect()
	c.countUnknown()
}

func (c *Call) countUnknown() {
	for e := c.effects.Load(); e != nil; e = e.outer {
		e.unknown.Add(1)
	}
}

// NoteEffect records that the call may have changed another system. An operation uses it
// when its arguments, result and error do not show that.
func (c *Call) NoteEffect() {
	for e := c.effects.Load(); e != nil; e = e.outer {
		e.seen.Add(1)
	}
}

// NoteOperation records a finished host operation for [Call.WatchEffects], [Call.HasUnknownEffect] and
// [Call.PartnerStatus], and returns the result of [MayHaveEffect]. The host does that for every operation
// that it runs; the test kits call it for their fakes.
func (c *Call) NoteOperation(op string, args, result []byte, err error) (changed bool) {
	return c.endOperation(c.beginEffect(op, args), op, args, result, err)
}

func (c *Call) endOperation(end func(changed bool), op string, args, result []byte, err error) (changed bool) {
	c.notePartnerStatus(op, result, err)
	changed = MayHaveEffect(op, args, result, err)
	if changed && !confirmed(op, result, err) {
		c.countUnknown()
	}
	end(changed)
	return changed
}

// beginEffect counts an operation on another system as a possible effect until end says
// whether it was one. A Go service can give up on an operation that is still running.
func (c *Call) beginEffect(op string, args json.RawMessage) (end func(changed bool)) {
	does, n := effect.Of(op), int64(1)
	if does.Is(effect.InCluster) {
		n = 0
	}
	watched := c.effects.Load() // another thread may start watching before the operation ends
	watched.addRunning(n)
	return func(changed bool) {
		if changed {
			c.NoteEffect()
			watched.noteConnection(args)
			for e := watched; e != nil && does.Is(effect.Device); e = e.outer {
				e.writes.Add(1)
			}
		}
		watched.addRunning(-n)
	}
}

func (e *effects) noteConnection(args json.RawMessage) {
	ordered.Members(args, func(member string, value json.RawMessage) {
		if member == "connection" {
			name, _ := ordered.Text(value)
			for watcher := e; watcher != nil; watcher = watcher.outer {
				watcher.connection.Store(&name)
			}
		}
	})
}

// AffectedConnection returns the connection of the last operation that [Call.WatchEffects] counted, or "".
func (c *Call) AffectedConnection() string {
	if e := c.effects.Load(); e != nil && e.connection.Load() != nil {
		return *e.connection.Load()
	}
	return ""
}

func (e *effects) addRunning(n int64) {
	for ; e != nil; e = e.outer {
		e.running.Add(n)
	}
}

// TransactionEffects tracks the statements of an open SQL transaction for [Call.WatchEffects].
// A write counts as a possible effect while the transaction is open, and as none after a
// rollback. The zero value is ready to use. It is not safe for concurrent use.
type TransactionEffects struct {
	watchers map[*effects]struct{}
}

// Add records that c runs the statement sql in the transaction.
func (t *TransactionEffects) Add(c *Call, sql string) {
	watched := c.effects.Load()
	if _, known := t.watchers[watched]; known || watched == nil || !sqlDML.MatchString(sql) || sqleffect.OnlyReads(sql) {
		return
	}
	if t.watchers == nil {
		t.watchers = map[*effects]struct{}{}
	}
	for e := watched; e != nil; e = e.outer {
		if _, known := t.watchers[e]; !known {
			t.watchers[e] = struct{}{}
			e.running.Add(1)
		}
	}
}

// End records the outcome. committed must also be true if the outcome is unknown.
func (t *TransactionEffects) End(committed bool) {
	for e := range t.watchers {
		if committed {
			e.seen.Add(1)
		}
		e.running.Add(-1)
	}
	t.watchers = nil
}
