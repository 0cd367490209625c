package jobadmin

import (
	"maps"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
	"signalbox.internal/scheduler/outlook"
)

// AskRuns plans manual runs of a job, unless the cluster's pause holds it.
func (h *Handlers) AskRuns(c *endpoint.Call, job string, runs []odb.Run) ([]odb.Run, error) {
	if err := h.Env.Running().CheckResumed("job", job); err != nil {
		return nil, endpoint.Reject(http.StatusConflict, api.CodeConflict, "%v", err)
	}
	return h.Env.Store.AskRuns(c.Context(), runs)
}

// withClusterPause returns states in which the jobs that the cluster's pause holds have no next run.
func (h *Handlers) withClusterPause(states outlook.States) outlook.States {
	snap := h.Env.Running()
	if !snap.Pause().Active() {
		return states
	}
	states = maps.Clone(states)
	for _, d := range snap.List("job") {
		if snap.Pause().Holds(d.ID) {
			states[d.ID] = odb.JobState{Job: d.ID, Paused: true, Why: "the cluster is paused"}
		}
	}
	return states
}
