//go:build linux

package drill_test

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/api"
)

// outcome is what a client knows about an operation.
type outcome string

const (
	confirmed outcome = "confirmed" // it must have taken effect, once
	failed    outcome = "failed"    // it must have had no effect
	unknown   outcome = "unknown"   // it may have taken effect, at most once
)

// outcomeOf returns failed only for errors that guarantee that nothing was done.
func outcomeOf(err error) outcome {
	if err == nil {
		return confirmed
	}
	if e, ok := errors.AsType[*net.OpError](err); ok && e.Op == "dial" {
		return failed
	}
	if code := codeOf(err); code == "kv.away" || code == "draining" {
		return failed
	}
	return unknown
}

// codeOf returns the code of an error response, or "" for any other error.
func codeOf(err error) string {
	if p, ok := errors.AsType[*api.Problem](err); ok {
		return p.Code
	}
	return ""
}

// operation is one request as its client saw it.
type operation struct {
	id         int64 // unique within the ledger, from 1
	node       string
	key        string // what it operates on, if the workload has several objects
	value      int64  // its result
	begin, end time.Time
	outcome    outcome
	err        error
}

const clock = "15:04:05.000"

func (o operation) String() string {
	s := fmt.Sprintf("#%d on %s, %s to %s, %s", o.id, o.node, o.begin.Format(clock), o.end.Format(clock), o.outcome)
	if o.key != "" {
		s += ", key " + o.key
	}
	if o.err != nil {
		return fmt.Sprintf("%s (%s: %v)", s, codeOf(o.err), o.err)
	}
	return fmt.Sprintf("%s, value %d", s, o.value)
}

// ledger is a workload's record of its operations. It is safe for concurrent use.
type ledger struct {
	lastID atomic.Int64
	mu     sync.Mutex
	ops    []operation // ordered by end
}

// record runs an operation and stores its outcome.
func (l *ledger) record(n *node, run func(op *operation) error) operation {
	op := operation{id: l.lastID.Add(1), node: n.Name, begin: time.Now()}
	op.err = run(&op)
	l.mu.Lock()
	defer l.mu.Unlock()
	op.end, op.outcome = time.Now(), outcomeOf(op.err)
	l.ops = append(l.ops, op)
	return op
}

func (l *ledger) operations() []operation {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.ops)
}

// progress succeeds if the node has confirmed an operation that began after since.
func (l *ledger) progress(n *node, since time.Time) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	var last *operation
	for i := len(l.ops) - 1; i >= 0 && l.ops[i].end.After(since); i-- {
		if op := &l.ops[i]; op.node == n.Name {
			if op.outcome == confirmed && op.begin.After(since) {
				return nil
			}
			last = cmp.Or(last, op)
		}
	}
	return fmt.Errorf("%s has confirmed nothing; last operation: %v", n.Name, last)
}

func (l *ledger) summary() string {
	ops := l.operations()
	return fmt.Sprintf("%d confirmed, %d failed, %d unknown", len(only(ops, confirmed)), len(only(ops, failed)), len(only(ops, unknown)))
}

func only(ops []operation, o outcome) []operation {
	return slices.DeleteFunc(slices.Clone(ops), func(op operation) bool { return op.outcome != o })
}

// window is a period of time.
type window struct{ from, to time.Time }

// windows are the periods whose writes may be lost.
type windows []window

func (ws windows) overlap(begin, end time.Time) bool {
	return slices.ContainsFunc(ws, func(w window) bool { return !end.Before(w.from) && !begin.After(w.to) })
}

// excuse returns the operations with those that may have been lost changed to unknown.
func (ws windows) excuse(ops []operation) []operation {
	ops = slices.Clone(ops)
	for i, op := range ops {
		if op.outcome == confirmed && ws.overlap(op.begin, op.end) {
			ops[i].outcome = unknown
		}
	}
	return ops
}

// findings collects violations by the guarantee that they break.
type findings map[string][]string

func (f findings) add(violation, format string, args ...any) {
	f[violation] = append(f[violation], fmt.Sprintf(format, args...))
}

// checkIncreasing requires the values of confirmed operations to be distinct, and larger
// than those of all operations that ended before they began.
func (f findings) checkIncreasing(what string, ops []operation) {
	ops = only(ops, confirmed)
	slices.SortStableFunc(ops, func(a, b operation) int { return cmp.Compare(a.value, b.value) })
	var latest operation // of those with a smaller value, the last to begin
	for i, op := range ops {
		switch {
		case i > 0 && op.value == ops[i-1].value:
			f.add(what+" returned twice", "%v and %v", ops[i-1], op)
		case op.end.Before(latest.begin):
			f.add(what+" decreased", "%v, then %v", op, latest)
		}
		if op.begin.After(latest.begin) {
			latest = op
		}
	}
}

// checkEffects compares operations with how often each id has taken effect.
func (f findings) checkEffects(what string, ops []operation, effects map[int64]int) {
	for _, op := range ops {
		switch n := effects[op.id]; {
		case n > 1:
			f.add(what+" applied more than once", "%v", op)
		case n == 0 && op.outcome == confirmed:
			f.add("confirmed "+what+" lost", "%v", op)
		case n == 1 && op.outcome == failed:
			f.add("failed "+what+" applied", "%v", op)
		}
	}
}
