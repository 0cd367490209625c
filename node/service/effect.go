package service

import "sync/atomic"

// effects counts the operations of one call and its nested calls that may have changed
// another system. It exists only after WatchEffects, so other calls pay nothing.
type effects struct {
	owner   *Call
	outer   *effects // of the nearest calling service that watches
	running atomic.Int64
	seen    atomic.Int64
}

// WatchEffects returns a function that reports whether, from now on, this call or a call
// nested in it may have changed another system. It does not depend on what the service does
// with results and errors. [MayHaveEffect] has the rules.
func (c *Call) WatchEffects() (happened func() bool) {
	if c.effects == nil || c.effects.owner != c {
		c.effects = &effects{owner: c, outer: c.effects}
	}
	e := c.effects
	before := e.seen.Load()
	return func() bool { return e.running.Load() > 0 || e.seen.Load() > before }
}

// NoteEffect records that the call may have changed another system. An operation uses it
// when its arguments, result and error do not show that.
func (c *Call) NoteEffect() {
	for e := c.effects; e != nil; e = e.outer {
		e.seen.Add(1)
	}
}

// beginEffect counts an operation on another system as a possible effect until end says
// whether it was one. A Go service can give up on an operation that is still running.
func (c *Call) beginEffect(op string) (end func(effect bool)) {
	n := int64(1)
	if withinCluster(op) {
		n = 0
	}
	c.addRunning(n)
	return func(effect bool) {
		if effect {
			c.NoteEffect()
		}
		c.addRunning(-n)
	}
}

func (c *Call) addRunning(n int64) {
	for e := c.effects; e != nil; e = e.outer {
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
	if _, known := t.watchers[c.effects]; known || c.effects == nil || !sqlDML.MatchString(sql) || plainQuery(sql) {
		return
	}
	if t.watchers == nil {
		t.watchers = map[*effects]struct{}{}
	}
	for e := c.effects; e != nil; e = e.outer {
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
