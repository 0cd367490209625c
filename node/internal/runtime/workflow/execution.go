package workflow

import (
	"context"
	"errors"
	"slices"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

// A node that has lost its lease lets steps run for lostGrace, because canceling one makes its outcome
// unknown. The next holder waits for takeoverDelay before it repeats or parks them.
const (
	lostGrace     = 10 * time.Second
	takeoverDelay = lostGrace + 2*time.Second
)

// execution advances one run for as long as it holds a wake-up.
type execution struct {
	*Runner
	delivery  *connector.Delivery
	timer     string // of the wake-up
	accepting context.Context
	workflow  string
	task      *service.Task
	slots     chan struct{} // of which it holds one; nil while it only waits for admission

	superseded <-chan struct{}       // closed when a later wake-up of the run waits for this execution
	applicants map[string]*applicant // by the step's key
	admitted   chan struct{}         // receives a value when an applicant is done
	delayed    string                // the service of a ready step that the last turn could not admit

	run      *run            // nil if it must be loaded
	attempts map[string]bool // whether each attempt that this execution planned was called, by correlation ID
	calls    int             // running
	finished chan outcome
	unsaved  []outcome
	inDoubt  bool   // the last write failed, so intents may be stored
	synced   string // the latest [patterns.Sync] that this execution has performed
}

// execute reports whether the run no longer needs the wake-up.
func (x *execution) execute(ctx context.Context) bool {
	defer func() {
		for x.calls > 0 {
			x.collect()
		}
	}()
	for failures := 0; ctx.Err() == nil; {
		if x.calls+len(x.unsaved) == 0 && !x.inDoubt && x.stopping() {
			return false
		}
		x.delayed = ""
		done, err := x.turn(ctx)
		switch {
		case odb.KindOf(err) == odb.NotFound:
			return true
		case errors.Is(err, errConflict):
		case err != nil:
			if failures++; failures == 5 {
				x.log.WarnContext(ctx, "cannot continue a run; retrying", "key", x.delivery.Key, "error", err)
			}
			backoff.Sleep(ctx, backoff.Policy{First: 50 * time.Millisecond, Max: time.Second}.Delay(failures))
		case x.delayed != "":
			if continues, done := x.awaitAdmission(); !continues { //nolint:contextcheck // it ends when the node stops accepting work
				return done
			}
		case x.calls > 0:
			x.collect()
		case done:
			return true
		}
	}
	return false
}

// stopping reports whether another node should continue the run.
func (x *execution) stopping() bool {
	return x.accepting.Err() != nil || closed(x.delivery.Revoked) || closed(x.delivery.Lost) || !x.cfg.AcceptsWork()
}

// turn stores the finished attempts together with the next intents, and then starts those. After a failed
// write it repeats the write, never a step.
func (x *execution) turn(ctx context.Context) (done bool, err error) {
	r := x.run
	x.run = nil
	if r == nil {
		if r, err = x.load(ctx, x.delivery.Key); err != nil {
			return false, err
		}
	}
	for _, o := range x.unsaved {
		if !r.record(o) && o.class == succeeded && !slices.ContainsFunc(r.events, func(e *event) bool { return e.CID == o.cid && e.By == "" }) {
			x.log.WarnContext(ctx, "a step succeeded after it was repeated or settled; check the remote system", "workflow", r.Workflow, "run", r.ID, "cid", o.cid)
		}
	}
	var replayErr error
	restarts, stopping := r.Restarts, x.stopping()
	if !stopping {
		replayErr = x.advance(r) //nolint:contextcheck // a replay ends when the node stops accepting work
	}
	yields := r.dirty && (stopping || r.Restarts > restarts)
	if r.dirty {
		// After a conflict, another node may have removed this execution's wake-up.
		if err := x.save(ctx, r, yields || x.inDoubt); err != nil {
			x.inDoubt = true
			return false, err
		}
	}
	x.unsaved, x.inDoubt = nil, false
	if replayErr != nil {
		return false, replayErr
	}
	x.run = r
	x.startCalls(r) //nolint:contextcheck // steps end with Runner.aborted
	if yields || stopping || !r.owesContact() {
		return yields || !stopping, nil
	}
	if err = x.contactRelatives(ctx, r); err != nil {
		x.run = nil
	}
	if x.calls == 0 {
		x.delayed = "" // the next turn stores what the contact has changed, before a step waits
	}
	return false, err
}

// advance replays the function until the run needs a write and then a call, a timer, a signal, a child or an operator.
func (x *execution) advance(r *run) error {
	for restarts := r.Restarts; !r.halted(); {
		r.resolveWait(r.expired(x.timer))
		if r.Sync != "" && r.Sync == x.synced {
			r.Sync, r.dirty = "", true
		}
		switch {
		case r.Early && r.expired(x.timer):
			r.expireEarlySignals()
			return nil
		case r.Wait != nil, r.Early, r.Outcome != "":
			return nil
		case len(r.Steps) > 0 || r.Ending != "":
			x.planSteps(r)
			return nil
		case r.OpenChildren > 0:
			return nil
		case r.Restarts > restarts:
			x.adoptDeployed(r)
			return nil
		}
		q, obstacle, err := x.replay(x.accepting, r, r.Hash)
		if obstacle == nil && err == nil {
			obstacle = x.checkChildren(q)
		}
		if err != nil {
			return err
		}
		if obstacle == nil {
			if err := r.accept(q); err != nil {
				obstacle = parkingFor(err)
			}
		}
		r.Parked, r.dirty = obstacle, true
	}
	return nil
}

// adoptDeployed moves a restarted run to the deployed version, if that accepts its input.
func (x *execution) adoptDeployed(r *run) {
	if hash := x.deployed(r.Workflow); hash != "" && hash != r.Hash {
		if obstacle, err := x.checkVersion(x.accepting, r, hash); obstacle == nil && err == nil {
			r.Hash = hash
		}
	}
}

// planSteps records the intent to call each step that is ready and admitted.
func (x *execution) planSteps(r *run) {
	foreign := slices.DeleteFunc(r.with(stepRunning), func(s *step) bool { _, own := x.attempts[s.CID]; return own })
	if slices.ContainsFunc(foreign, func(s *step) bool { return s.Node != x.cfg.Node }) && !r.expired(x.timer) {
		if r.Timer == "" {
			r.arm(takeoverDelay)
		}
		return
	}
	r.interrupt(foreign, "which failed or lost the ODB before it stored the outcome")
	if r.Ending != "" {
		r.unwind()
	}
	r.scheduleRetries(r.expired(x.timer))
	for _, s := range x.admit(r) {
		r.begin(s, x.cfg.Node)
		x.attempts[s.CID] = false
	}
	r.callLimit = 0
	for _, s := range r.with(stepRunning) {
		info, _ := x.cfg.Services.Get(s.Service)
		r.callLimit = max(r.callLimit, info.Timeout, info.Settings.Timeout)
	}
}

// startCalls starts the attempts whose intents are stored.
func (x *execution) startCalls(r *run) {
	for _, s := range r.with(stepRunning, stepUnknown) {
		if called, own := x.attempts[s.CID]; called || !own {
			continue
		}
		x.attempts[s.CID] = true
		x.calls++
		if s.Status == stepUnknown || r.halted() || closed(x.delivery.Lost) || x.aborted.Err() != nil {
			o := outcome{cid: s.CID, class: notRun}
			go func() { x.finished <- o }()
			continue
		}
		c, ticket := x.newCall(r, s), x.takeTicket(s)
		c.Listed = true
		x.task.Describe(s.Service, r.ID)
		ctx, cancel := context.WithCancel(x.aborted)
		go func() {
			defer cancel()
			watched, results := outcomes.WatchResults(ctx)
			o := x.call(watched, c, ticket)
			o.onceKeys = results.Keys()
			x.finished <- o
		}()
		go func() {
			defer cancel()
			select {
			case <-x.delivery.Lost:
				backoff.Sleep(ctx, lostGrace)
			case <-ctx.Done():
			}
		}()
	}
}

// collect waits for one attempt, and adds the others that have finished.
func (x *execution) collect() {
	for o := <-x.finished; ; {
		x.unsaved = append(x.unsaved, o)
		x.calls--
		select {
		case o = <-x.finished:
		default:
			return
		}
	}
}

func closed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
