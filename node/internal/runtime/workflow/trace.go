package workflow

import (
	"context"
	"net/http"
	"slices"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb"
)

// Transport identifies steps and changes of a run's state in calls and in the message log.
const Transport = "workflow"

// runKey is the name of the business key that holds a run's ID.
const runKey = "run"

// maxKeys is how many business keys a run has. A message with more is a batch of unrelated records.
const maxKeys = 20

// addKeys adds the business keys of the starting message or of a step, unless they are too many.
func (r *run) addKeys(keys []trace.Key) {
	all := slices.Clone(r.Keys)
	for _, k := range keys {
		if k.Name != runKey && !slices.Contains(all, api.BusinessKey(k)) {
			all = append(all, api.BusinessKey(k))
		}
		if len(all) > maxKeys {
			return
		}
	}
	r.Keys = all
}

// beginExchange starts a run's entry in the message log. It can return nil.
func (m *Runner) beginExchange(r *run, cid string) *trace.Exchange {
	e := m.cfg.Tracer.Begin(cid, time.Now())
	if e == nil {
		return nil
	}
	e.Transport, e.Source, e.StartedBy = Transport, r.Workflow+"/"+r.ID, m.currentName(r.Origin)
	e.Track(trace.Key{Name: runKey, Value: r.ID})
	for _, k := range r.Keys {
		e.Track(trace.Key(k))
	}
	return e
}

// report adds a run that has just started, been parked or finished to the message log.
func (m *Runner) report(ctx context.Context, r *run) {
	parked := r.State == odb.WorkflowParked
	started := !r.Early && (r.Version == 1 || r.savedState == "")
	if notable := started || parked || r.State.Finished(); !notable || r.State == r.savedState || r.MovingTo != "" || r.MovedTo != "" {
		return
	}
	var fault trace.Fault
	if parked {
		m.log.WarnContext(ctx, "run parked", "workflow", r.Workflow, "run", r.ID, "step", r.Step, "reason", r.Reason)
		fault = trace.Fault{Status: http.StatusFailedDependency, Code: "workflow.parked", Message: "the run is parked: " + r.Reason}
	} else if r.Ending != "" && !r.Declined {
		fault = trace.Fault{Status: http.StatusConflict, Code: "workflow.failed", Message: "the run has ended as " + string(r.State)}
	}
	if e := m.beginExchange(r, trace.NewCID()); e != nil {
		e.Service, e.Version, e.Fault, e.Status = r.Workflow, r.Hash, fault, max(fault.Status, http.StatusOK)
		e.Output = encode(map[string]any{"id": r.ID, "state": r.State})
		m.cfg.Tracer.End(e)
	}
}
