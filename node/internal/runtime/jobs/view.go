package jobs

import (
	"context"
	"time"

	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/odb/timetable"
)

// Leader returns the name of the node that schedules and the number of its leadership, as
// this node last saw it. The name is empty when none does.
func (s *Schedule) Leader() (name string, term int64) {
	now := s.scheduler.Status()
	return now.Leader, now.Term
}

// LastTick returns when the leader last looked for jobs that are due; zero when it is not
// known.
func (s *Schedule) LastTick(ctx context.Context) time.Time { return s.Schedule(ctx).LastTick }

// Schedule tells how the scheduler of the cluster stands: the leader is asked.
func (s *Schedule) Schedule(ctx context.Context) jobapi.Schedule {
	out := s.own()
	if s.scheduler.Status().Leads {
		return out
	}
	v, ok := s.cfg.Peers.View(out.Leader)
	if !ok || v.Local {
		return out
	}
	ctx, cancel := context.WithTimeout(ctx, peer.Patience)
	defer cancel()
	var told jobapi.Schedule
	if err := s.cfg.Peers.Ask(ctx, v, "/schedule", nil, &told); err != nil {
		out.State, out.Why = stateLate, "the leader does not respond: "+err.Error()
		return out
	}
	return told
}

// How the scheduler is, in one word.
const (
	stateUp   = "up"
	stateLate = "late"
	stateDown = "down"
)

// own tells how the schedule stands as far as this node knows.
func (s *Schedule) own() jobapi.Schedule {
	now := s.scheduler.Status()
	out := jobapi.Schedule{
		Leader: now.Leader, Term: now.Term, Since: now.Since.UTC(), State: stateUp, Candidates: s.candidates(),
		LastTick: now.LastTick.UTC(), Until: now.Until.UTC(), Waiting: now.Waiting, Running: now.Running,
		DelayP50MS: milliseconds(now.Delays.P50), DelayP99MS: milliseconds(now.Delays.P99), ClockOffMS: milliseconds(now.ClockOff),
	}
	for _, own := range s.cfg.Own {
		h := jobapi.Housekeeper{Name: own.Name, Does: own.Does}
		if table, faults := timetable.New(own.Rule); len(faults) == 0 {
			next, _ := table.Next(s.cfg.Clock().Add(-now.ClockOff))
			h.Next = next.UTC()
		}
		out.Housekeeper = append(out.Housekeeper, h)
	}
	switch {
	case now.Leader == "":
		out.State, out.Why = stateDown, s.whyNobody(now)
	case now.Leads && s.age(now) > late:
		out.State, out.Why = stateLate, s.trouble(now)
	}
	return out
}

func milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }
