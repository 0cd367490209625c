package jobadmin

import (
	"context"
	"fmt"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
	"signalbox.internal/scheduler/outlook"
)

// Warnings reports problems of the scheduler and its jobs, for the cluster's status. It reports none
// while the ODB is unavailable.
func (h *Handlers) Warnings(ctx context.Context) []string {
	snap := h.Env.Running()
	if snap == nil || len(snap.List("job")) == 0 || h.Away() {
		return nil
	}
	list, err := h.Env.Store.JobStates(ctx)
	if err != nil {
		return nil
	}
	var out []string
	states, now := outlook.StatesOf(list), h.Env.Now()
	if s := h.Scheduler.Schedule(ctx); s.State != "up" {
		out = append(out, fmt.Sprintf("jobs: the scheduler is %s: %s", s.State, s.Why))
	}
	if p, paused := states.Pause(odb.AllJobs, now); paused {
		out = append(out, "jobs: all jobs are paused"+pausedBy(p))
	}
	var failing []string
	for _, d := range snap.List("job") {
		switch s := states[d.ID]; {
		case s.Paused && s.By == "":
			out = append(out, fmt.Sprintf("jobs: %s was paused after repeated failures", d.Name))
		case s.Failures > 0:
			failing = append(failing, d.Name)
		}
	}
	if len(failing) == 0 {
		return out
	}
	const most = 5
	text := strings.Join(failing[:min(len(failing), most)], ", ")
	if rest := len(failing) - most; rest > 0 {
		text += fmt.Sprintf(" and %d more", rest)
	}
	return append(out, api.TextJobsFailed+text)
}

func pausedBy(s odb.JobState) string {
	text := ""
	if s.By != "" {
		text = " by " + s.By
	}
	if !s.Until.IsZero() {
		text += " until " + s.Until.UTC().Format(time.RFC3339)
	}
	if s.Why != "" {
		text += ": " + s.Why
	}
	return text
}
