package jobadmin

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/odb"
	"signalbox.internal/scheduler"
)

func (h *Handlers) retryRun(c *endpoint.Call, in jobapi.DecideRunInput) (jobapi.Run, error) {
	const op = "retry run"
	r, err := h.undecidedRun(c, op, in)
	if err != nil {
		return jobapi.Run{}, err
	}
	snap := h.Env.Running()
	all := snap.List("job")
	i := slices.IndexFunc(all, func(d odb.Definition) bool { return d.ID == r.Job })
	if i < 0 {
		return jobapi.Run{}, odb.Errorf(odb.Conflict, op, r.ID, "its job %s was deleted; restore it first (see signalbox history)", r.Name)
	}
	if err := snap.CheckResumed("job", all[i].Name); err != nil {
		return jobapi.Run{}, endpoint.Reject(http.StatusConflict, api.CodeConflict, "%v", err)
	}
	r, err = h.decide(c, op, scheduler.Decision{Run: r.ID, Attempt: r.Attempt, Retry: true, By: c.Caller.Account})
	if err != nil {
		return jobapi.Run{}, err
	}
	c.Audit("run retried", "job", r.Name, "run", r.ID)
	return *lastOf(visibleRun(c, r)), nil
}

func (h *Handlers) dismissRun(c *endpoint.Call, in jobapi.DecideRunInput) (jobapi.Run, error) {
	const op = "dismiss run"
	r, err := h.undecidedRun(c, op, in)
	if err != nil {
		return jobapi.Run{}, err
	}
	r, err = h.decide(c, op, scheduler.Decision{Run: r.ID, Attempt: r.Attempt, By: c.Caller.Account})
	if err != nil {
		return jobapi.Run{}, err
	}
	c.Audit("run dismissed", "job", r.Name, "run", r.ID)
	return *lastOf(visibleRun(c, r)), nil
}

// undecidedRun returns the run of a request, or why it cannot be decided.
func (h *Handlers) undecidedRun(c *endpoint.Call, op string, in jobapi.DecideRunInput) (odb.Run, error) {
	r, err := h.Env.Store.RunByID(c.Context(), in.ID)
	if err != nil {
		return r, err
	}
	if err := checkUndecided(op, r, cmp.Or(in.Body.Attempt, r.Attempt)); err != nil {
		return r, err
	}
	return r, h.RequireUpgraded(c.Context(), "run "+r.ID)
}

// checkUndecided returns a conflict unless the attempt is the run's last, and waits for a decision.
func checkUndecided(op string, r odb.Run, attempt int) error {
	switch {
	case r.State != odb.RunUnknown:
		return odb.Errorf(odb.Conflict, op, r.ID, "it needs no decision, because its state is %s", strings.ReplaceAll(string(r.State), "_", " "))
	case r.Own:
		return odb.Errorf(odb.Conflict, op, r.ID, "it needs no decision, because the next run of a built-in job does its work")
	case !r.Undecided():
		return odb.Errorf(odb.Conflict, op, r.ID, "it never started in this cluster; to run it, use signalbox job backfill or signalbox job run")
	case r.Attempt != attempt:
		return odb.Errorf(odb.Conflict, op, r.ID, "its last attempt is %d, not %d; check the remote system for that attempt, then decide it", r.Attempt, attempt)
	}
	return nil
}

// decide has the leader store a decision, and returns the run as it is afterwards.
func (h *Handlers) decide(c *endpoint.Call, op string, d scheduler.Decision) (odb.Run, error) {
	stored, err := h.Decide(c.Context(), d)
	if err != nil {
		return odb.Run{}, fmt.Errorf("%s %s: %w", op, d.Run, err)
	}
	r, err := h.Env.Store.RunByID(c.Context(), d.Run)
	if err != nil || stored {
		return r, err
	}
	if err := checkUndecided(op, r, d.Attempt); err != nil { // another operator was first
		return r, err
	}
	return r, odb.Errorf(odb.Unavailable, op, r.ID, "no scheduler leader has confirmed the decision; check signalbox jobs, and try again")
}
