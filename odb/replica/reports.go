package replica

import (
	"context"
	"reflect"
	"slices"
	"sync"
	"time"

	"signalbox.internal/odb"
)

// reportTimes is the leader's in-memory record of when each member last sent its status report. It
// is needed because an unchanged report is written to the Raft log only once a day.
type reportTimes struct {
	mu       sync.Mutex
	byMember map[string]time.Time
}

// reportRefreshInterval is how often a member's unchanged report is written to the Raft log.
const reportRefreshInterval = 24 * time.Hour

// readMembers reads the members on the leader, after applying all committed entries.
func (s *Store) readMembers(ctx context.Context, inst *instance) ([]odb.Member, error) {
	p, err := s.leaderReadIndex(ctx, inst)
	if err == nil {
		err = inst.fsm.catchUp(ctx, p)
	}
	if err != nil {
		return nil, err
	}
	inst.fsm.dbMu.RLock()
	defer inst.fsm.dbMu.RUnlock()
	return inst.fsm.db.ListMembers(ctx)
}

// serveMemberReport records a member's report, and commits it if it has changed or is a day old.
func (s *Store) serveMemberReport(ctx context.Context, inst *instance, r request) (outcome, error) {
	var a report
	if err := decode(r.Args, &a); err != nil {
		return outcome{}, err
	}
	all, err := s.readMembers(ctx, inst)
	if err != nil {
		return outcome{}, err
	}
	now := s.clock.now()
	i := slices.IndexFunc(all, func(m odb.Member) bool { return m.ID == a.ID })
	known := i >= 0 && all[i].Removed.IsZero() && reflect.DeepEqual(all[i].MemberReport, a.Report)
	if !known || now.Sub(all[i].Seen) > reportRefreshInterval {
		return s.propose(ctx, inst, r.ID, "report member", r.Args)
	}
	inst.reports.mu.Lock()
	defer inst.reports.mu.Unlock()
	if inst.reports.byMember == nil {
		inst.reports.byMember = map[string]time.Time{}
	}
	inst.reports.byMember[a.ID] = now
	return outcome{}, nil
}

// serveListMembers returns the members, each with the time of its last report.
func (s *Store) serveListMembers(ctx context.Context, inst *instance, _ request) (outcome, error) {
	all, err := s.readMembers(ctx, inst)
	if err != nil {
		return outcome{}, err
	}
	inst.reports.mu.Lock()
	defer inst.reports.mu.Unlock()
	for i, m := range all {
		if at := inst.reports.byMember[m.ID]; at.After(m.Seen) {
			all[i].Seen = time.UnixMicro(at.UnixMicro()).UTC()
		}
	}
	return outcome{Result: encode(list[odb.Member]{all})}, nil
}
