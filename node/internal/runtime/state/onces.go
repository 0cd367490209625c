package state

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/http"
	"strings"
	"time"

	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// onces has calls do work once a key.
type onces struct {
	store Store
	node  string
	ttl   time.Duration
	log   *slog.Logger

	begun numbered[work]
}

// work is what a call does.
type work struct {
	odb.Once
	root *service.Call      // of the tree that does it
	end  context.CancelFunc // of its renewal

	hadEffect func() bool // whether it may have changed another system
	call      *service.Call
	tracker   *outcomes.Tracker
	keep      time.Duration

	hadOtherEffect func() bool // like hadEffect, but without device writes
	blocked        error       // why one of its device writes was held back
}

type onceArgs struct {
	Key  string `json:"key"`
	Wait string `json:"wait"` // for another one's work
	Lost string `json:"lost"` // refuse or again; empty: refuse
	Keep string `json:"keep"` // only validated, so that a mistake shows before the work runs
}

// onceAnswer has the answer of work that was done, or the number of work that is to be done.
type onceAnswer struct {
	found
	ID      int64 `json:"id,omitempty"`
	Attempt int   `json:"attempt,omitempty"`
}

// begin returns the answer of work that was done, or has the caller do it.
func (s *onces) begin(ctx context.Context, c *service.Call, in onceArgs) (onceAnswer, error) {
	wait, err := waitFor(in.Wait)
	if err != nil {
		return onceAnswer{}, err
	}
	keep, err := lifetime(in.Keep)
	if err != nil {
		return onceAnswer{}, err
	}
	if in.Lost != "" && in.Lost != "refuse" && in.Lost != "again" {
		return onceAnswer{}, fault(http.StatusInternalServerError, service.CodeArguments, "lost is %.20q; expected refuse or again", in.Lost)
	}
	if s.does(c.Root(), in.Key) {
		return onceAnswer{}, fault(http.StatusInternalServerError, "once.own", "the operation %s is already running in this call or a parent call", in.Key)
	}
	switch result, retained, err := outcomes.Of(c).Retained(ctx, in.Key); {
	case errors.Is(err, outcomes.ErrUnreadableResult):
		return onceAnswer{}, unreadableResult(in.Key, err)
	case err != nil:
		return onceAnswer{}, storeFault("begin", in.Key, err)
	case retained && result == nil:
		return onceAnswer{}, fault(http.StatusConflict, "once.no_answer", "the operation %s completed; its result was not stored because it was too large or not valid JSON", in.Key)
	case retained:
		return onceAnswer{found: found{Found: true, Value: result}}, nil
	}
	if err := outcomes.Of(c).CheckResultKey(ctx); err != nil {
		return onceAnswer{}, acquireFault(c, "begin", in.Key, err)
	}
	return s.claim(ctx, c, in, wait, keep)
}

// unreadableResult reports a completed operation whose result this node cannot decrypt. It must not run again.
func unreadableResult(key string, cause error) error {
	f := fault(http.StatusServiceUnavailable, codeODB, "the operation %s completed, but this node cannot decrypt its result; start a node that has the encryption key, or store the result with signalbox once settle --force", key)
	f.Cause = cause
	return f
}

// claim reserves the key for the call, unless another call has used it.
func (s *onces) claim(ctx context.Context, c *service.Call, in onceArgs, wait, keep time.Duration) (onceAnswer, error) {
	holder := outcomes.Holder(s.node, c)
	var o odb.Once
	err := patiently(ctx, wait, func() (_ bool, err error) {
		o, err = s.store.BeginOnce(ctx, in.Key, holder, s.ttl, in.Lost == "again")
		return err == nil && (o.Holder == holder || o.State != odb.OnceBegun), err
	})
	if err == nil && o.State == odb.OnceDone {
		if o.Answer, err = outcomes.Of(c).Result(ctx, o); err != nil {
			return onceAnswer{}, unreadableResult(in.Key, err)
		}
		outcomes.Of(c).Used(in.Key, o.Answer)
	}
	by, _, _ := strings.Cut(o.Holder, " ")
	switch {
	case err != nil && odb.KindOf(err) == odb.Invalid && !errors.Is(err, odb.ErrDamaged):
		return onceAnswer{}, fault(http.StatusInternalServerError, service.CodeArguments, "%v", err)
	case err != nil:
		return onceAnswer{}, acquireFault(c, "begin", in.Key, err)
	case o.State == odb.OnceDone && o.Answer == nil:
		return onceAnswer{}, fault(http.StatusConflict, "once.no_answer", "the operation %s completed on node %s at %s; its result was not stored because it was too large or not valid JSON", in.Key, by, o.Begun.Format(time.RFC3339))
	case o.State == odb.OnceDone:
		return onceAnswer{found: found{Found: true, Value: o.Answer}}, nil
	case o.Holder == holder:
		outcomes.Of(c).BeginOnce(ctx, in.Key, in.Lost == "again")
		return s.hold(ctx, c, o, keep), nil
	case o.State == odb.OnceLost:
		outcomes.Of(c).Lost(in.Key, "", keep)
		return onceAnswer{}, fault(http.StatusConflict, "once.lost", "the operation %s started on node %s at %s and was interrupted, so its outcome is unknown. Check whether it took effect, then run signalbox once settle or signalbox once release", in.Key, by, o.Begun.Format(time.RFC3339))
	}
	return onceAnswer{}, fault(http.StatusServiceUnavailable, "once.running", "the operation %s has been running on node %s since %s; waited %s", in.Key, by, o.Begun.Format(time.RFC3339), wait)
}

// does reports whether a tree of calls is at some work.
func (s *onces) does(root *service.Call, key string) bool {
	return s.begun.has(func(w *work) bool { return w.root == root && w.Key == key })
}

// hold tells the ODB that the call is at it. When the call ends and has not said what came
// of the work, the work counts as lost.
func (s *onces) hold(ctx context.Context, c *service.Call, o odb.Once, keep time.Duration) onceAnswer {
	renewing, cancel := context.WithCancel(context.WithoutCancel(ctx))
	unprotect := outcomes.Protect(ctx, c)
	end := func() { cancel(); unprotect() }
	w := &work{Once: o, root: c.Root(), end: end, hadEffect: c.WatchEffects(), call: c, tracker: outcomes.Of(c), keep: keep}
	w.hadOtherEffect = c.WatchOtherEffects()
	id := s.begun.add(w)
	go renew(renewing, s.ttl, time.Now().Add(s.ttl), func(ctx context.Context) error { return s.store.RenewOnce(ctx, o, s.ttl) })
	c.AtEnd(func() { s.leave(ctx, id) })
	return onceAnswer{ID: id, Attempt: o.Attempt}
}

// take ends the renewal of work and returns it; nil when it has ended before.
func (s *onces) take(ctx context.Context, id int64, succeeded bool) *work {
	w := s.begun.take(id)
	if w != nil {
		w.end()
		w.blocked = w.tracker.EndOnce(ctx, w.Key, succeeded, w.hadOtherEffect())
	}
	return w
}

type onceEnd struct {
	ID      int64    `json:"id"`
	Value   jsonText `json:"value"`   // empty: the work was done, but its result cannot be stored
	Keep    string   `json:"keep"`    // how long the answer is kept; empty: as usual
	Failed  bool     `json:"failed"`  // it may run again, unless the host saw a possible effect
	Unknown bool     `json:"unknown"` // nobody knows whether it was done
	Effect  bool     `json:"effect"`  // it may have changed another system through sockets of its own
}

// finish records the outcome of work.
func (s *onces) finish(ctx context.Context, in onceEnd) error {
	keep, err := lifetime(in.Keep)
	if err != nil {
		return err
	}
	w := s.take(ctx, in.ID, !in.Failed && !in.Unknown)
	if w == nil {
		return fault(http.StatusInternalServerError, service.CodeArguments, "this call has no running operation with id %d", in.ID)
	}
	if w.blocked != nil {
		s.markLost(ctx, w)
		return w.blocked
	}
	// Dropping a later attempt would also erase the unknown outcome of the earlier one.
	if in.Unknown || in.Failed && (w.hadEffect() || w.Attempt > 1) {
		s.markLost(ctx, w)
		return nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), finishWithin)
	defer cancel()
	if in.Failed {
		return storeFault("release", w.Key, s.store.DropOnce(ctx, w.Once))
	}
	if w.Answer = compacted(in.Value); len(w.Answer) > odb.MaxOnceAnswer {
		w.Answer = nil
	}
	if warning := outcomes.ResultWarning(w.Answer); warning != "" {
		s.log.WarnContext(ctx, "once: stored a failure as the result", "key", w.Key, "cid", w.root.CID, "detail", warning)
	}
	return s.storeResult(ctx, w, cmp.Or(keep, outcomes.DefaultKeep))
}

// storeResult marks work as done, retrying while the ODB is unavailable.
func (s *onces) storeResult(ctx context.Context, w *work, keep time.Duration) error {
	var err error
	_ = patiently(ctx, finishWithin, func() (bool, error) { // the outcome is that of the last attempt
		var completed odb.Once
		if completed, err = w.tracker.Completion(ctx, w.Once); err == nil {
			err = s.store.EndOnce(ctx, completed, keep)
		}
		return odb.KindOf(err) != odb.Unavailable, nil
	})
	if err == nil {
		w.tracker.Used(w.Key, w.Answer)
		w.tracker.Completed(ctx, w.Key)
		return nil
	}
	f := fault(http.StatusServiceUnavailable, codeODB, "the operation %s completed, but the ODB did not confirm storing its result; later calls get the result or once.lost. Do not repeat it with lost: \"again\"", w.Key)
	if odb.KindOf(err) == odb.Conflict {
		f = fault(http.StatusConflict, "once.taken", "the operation %s completed, but its claim expired and another call started it too, or an operator decided it; check the remote system for a duplicate", w.Key)
	}
	f.Details, f.Cause = map[string]string{"outcome": "unknown"}, err
	s.log.ErrorContext(ctx, "once: operation completed, but cannot store its result", "key", w.Key, "cid", w.root.CID, "code", f.Code, "error", err)
	return f
}

// finishWithin is how long an ODB that is away is waited for when work was done.
const finishWithin = 5 * time.Second

// leave has work count as lost at once, unless what came of it is known.
func (s *onces) leave(ctx context.Context, id int64) {
	if w := s.take(ctx, id, false); w != nil {
		s.markLost(ctx, w)
	}
}

// markLost expires the claim on work, so that later calls get once.lost without waiting.
func (s *onces) markLost(ctx context.Context, w *work) {
	w.tracker.Lost(w.Key, w.call.AffectedConnection(), w.keep)
	s.log.WarnContext(ctx, "once: operation outcome is unknown", "key", w.Key, "cid", w.root.CID)
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), releaseWithin)
	defer cancel()
	if err := s.store.RenewOnce(ctx, w.Once, time.Millisecond); err != nil {
		s.log.DebugContext(ctx, "once: cannot mark operation as lost; its lease will expire", "key", w.Key, "error", err)
	}
}

func (s *onces) onceOps() map[string]service.Operation {
	return map[string]service.Operation{
		"once.begin": op("once.begin", s.begin),
		"once.end": op("once.end", func(ctx context.Context, c *service.Call, in onceEnd) (any, error) {
			if in.Effect {
				c.NoteEffect()
			}
			return nil, s.finish(ctx, in)
		}),
	}
}
