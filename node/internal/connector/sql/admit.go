package sql

import (
	"context"
	"fmt"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/service"
)

// demand describes an operation that needs a connection from the pool.
type demand struct {
	writes bool // it needs SQLite's write lock
	schema bool // it may wait for every query that reads its table
}

func demandOf(b bound) demand {
	return demand{writes: !b.selects(), schema: b.changesSchema() || b.keyword == "CREATE" || b.keyword == "TRUNCATE"}
}

// admit prevents an operation from waiting for a session that in turn waits for the operation.
// It moves cursors to the spool if that helps, and fails otherwise. The caller must call done
// when the operation has ended.
func (s *link) admit(ctx context.Context, call *service.Call, d demand) (done func(), err error) {
	if s.sessions.open.Load() == 0 {
		return func() {}, nil
	}
	done, cursors, err := s.startWaiting(call, d)
	for _, c := range cursors {
		if !c.gate.enter(ctx) {
			err = connector.Stopped(ctx, s.name)
			break
		}
		failure := c.spill(ctx)
		c.gate.leave()
		if failure != nil {
			err = s.report(ctx, failure)
			break
		}
	}
	if err != nil {
		done()
		return nil, err
	}
	return done, nil
}

// startWaiting registers the operation and returns the cursors that must release their connections.
func (s *link) startWaiting(call *service.Call, d demand) (done func(), spill []*cursor, err error) {
	r := &s.sessions
	r.mu.Lock()
	defer r.mu.Unlock()
	done, holds := func() {}, false
	for _, se := range r.byID {
		switch {
		case !se.pinned || !awaits(se.owner, call):
			continue
		case se.cursor != nil:
			spill = append(spill, se.cursor)
		case se.scoped && se.owner == call:
			return done, nil, s.refusal(service.CodeArguments, "in_transaction",
				"this call has an open transaction on the connection; use its tx instead of the connection, or await the transaction first")
		case d.writes && s.spec.Driver == "sqlite":
			return done, nil, s.refusal(service.CodeSQL, "locked",
				"SQLite allows one writer at a time, and this call or a calling service has an open transaction; write in that transaction, or after it")
		}
		holds = true
	}
	if !holds {
		return done, nil, nil
	}
	r.waiting[call]++
	done = func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		if r.waiting[call]--; r.waiting[call] == 0 {
			delete(r.waiting, call)
		}
	}
	switch stuck := r.blocked() >= s.spec.MaxOpen; {
	case stuck && len(spill) == 0:
		e := s.refusal(service.CodeSQL, "pool_exhausted", fmt.Sprintf("every connection of the pool (max_open is %d) is held by a transaction or cursor "+
			"whose call needs another connection; increase max_open, or run the statement in the transaction", s.spec.MaxOpen))
		annotate(e, "transient", true, "")
		return done, nil, e
	case stuck || d.schema:
		return done, spill, nil
	}
	return done, nil, nil
}

// blocked counts the connections whose owners wait for an operation that needs another one.
func (r *sessions) blocked() (n int) {
	waits := map[*service.Call]bool{}
	for call := range r.waiting {
		for ; call != nil; call = call.Parent() {
			waits[call] = true
		}
	}
	for _, se := range r.byID {
		if se.pinned && waits[se.owner] {
			n++
		}
	}
	return n
}

// awaits reports whether owner is call or has invoked it, directly or indirectly.
func awaits(owner, call *service.Call) bool {
	for ; call != nil; call = call.Parent() {
		if call == owner {
			return true
		}
	}
	return false
}
