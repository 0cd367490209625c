package replica

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/raft"

	"signalbox.internal/odb"
	"signalbox.internal/odb/replica/comparison"
)

// verdictKey is the log store's key for the replica's [storedVerdict]. It is not in the state, which is what
// a comparison doubts, and so it also ends with the log when a replica is replaced.
const verdictKey = "verdict"

// storedVerdict is the verdict after the result at a log position.
type storedVerdict struct {
	Position uint64
	Started  uint64 // of the latest comparison; see [comparisonArgs]
	Verdict  comparison.Verdict
}

// loadVerdict reads the verdict from the log store.
func (f *fsm) loadVerdict() error {
	var stored storedVerdict
	data, err := f.logStore.Get([]byte(verdictKey))
	if err == nil && len(data) > 0 {
		err = decode(data, &stored)
	}
	if err != nil {
		return fmt.Errorf("read the result of the last comparison: %w", err)
	}
	f.verdict.Store(&stored)
	return nil
}

// isComparisonEntry reports whether a command with this ID is the marker or the result of a comparison.
func isComparisonEntry(id string) bool {
	return strings.HasPrefix(id, markerPrefix) || strings.HasPrefix(id, resultPrefix)
}

// applyComparisonEntry acts on a marker or a result, which was the last entry of a replay; applyMu is held.
func (f *fsm) applyComparisonEntry(l *raft.Log) error {
	if f.verdict == nil { // the log is only being replayed into a file
		return nil
	}
	var c command
	var args comparisonArgs
	if err := decode(l.Data, &c); err != nil {
		return err
	}
	if id, isMarker := strings.CutPrefix(c.ID, markerPrefix); isMarker {
		if l.Index > f.applied { // otherwise the state already has later entries
			f.startScan(id)
		}
		return nil
	}
	previous := f.verdict.Load()
	if l.Index <= previous.Position {
		return nil
	}
	if err := decode(c.Args, &args); err != nil {
		return err
	}
	f.scanner.stop() // it is too late for its checksums
	next := &storedVerdict{Position: l.Index, Started: args.Started, Verdict: previous.Verdict.Next(args.Result)}
	_ = f.logStore.Set([]byte(verdictKey), encode(next)) // a failure stops the replica
	f.verdict.Store(next)
	for _, d := range next.Verdict.Differences {
		f.log.WarnContext(context.Background(), "a replica of the ODB differs from others", "member", d.Member, "tables", d.Tables, "outvoted", d.Outvoted)
	}
	return f.stopper.stopped()
}

// verdict returns the verdict for the group's current members. It works on a stopped replica.
func (s *Store) verdict() comparison.Verdict {
	stored := s.lastVerdict.Load()
	if stored == nil {
		return comparison.Verdict{}
	}
	var ids []string
	for _, m := range s.lastKnownMembers() {
		ids = append(ids, m.ID)
	}
	if len(ids) == 0 { // raft has not started yet
		return stored.Verdict
	}
	return stored.Verdict.Among(ids)
}

// isOutvoted reports whether a member's replica differs from a majority of equal ones. It takes no lock of
// the Store, so raft's goroutines can call it.
func (inst *instance) isOutvoted(id raft.ServerID) bool {
	v := inst.fsm.verdict.Load().Verdict
	inGroup := func(id string) bool { return inst.peers.address(id) != "" }
	return v.Outvoted(string(id)) && slices.ContainsFunc(v.Majority, inGroup)
}

// withoutOutvoted returns the members that may lead.
func (inst *instance) withoutOutvoted(members []raft.Server) []raft.Server {
	return slices.DeleteFunc(slices.Clone(members), func(x raft.Server) bool { return inst.isOutvoted(x.ID) })
}

// transferFromOutvoted transfers leadership if this member, the leader, is outvoted, and reports whether it is.
// Its vote remains, so that the group tolerates as many failures as before.
func (s *Store) transferFromOutvoted(ctx context.Context, inst *instance) (bool, error) {
	if !inst.isOutvoted(inst.config.LocalID) {
		return false, nil
	}
	return true, s.transferLeadership(ctx, inst, s.otherServers(inst))
}

// rejectIfOutvoted precedes an operation that would spread this replica's data.
func (s *Store) rejectIfOutvoted(op string) error {
	if s.verdict().Outvoted(s.cfg.ID) {
		return odb.Errorf(odb.Conflict, op, "", "%w", comparison.ErrOutvoted)
	}
	return nil
}
