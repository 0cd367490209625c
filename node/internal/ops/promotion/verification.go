package promotion

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/node/wire/timeseriesapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

// activationWait is how long all nodes may take to run the revision, before counting starts.
const activationWait = 10 * time.Second

// workCheckpoint starts a checkpoint of the previous release that counts runs or records.
const workCheckpoint = "work."

// checkpoint is the first reading of a verification. Statistics are stored by the minute, so only
// the difference of two readings separates the calls of two versions. The client holds it, which
// lets any node continue.
type checkpoint struct {
	Revision int64                                `json:"revision"`
	Newest   int64                                `json:"newest"` // the cluster's revision
	From     time.Time                            `json:"from"`
	Start    time.Time                            `json:"start"` // of the statistics that were available
	Baseline map[string]promotionapi.CallOutcomes `json:"baseline"`
	Calls    map[string]promotionapi.CallOutcomes `json:"calls"`   // of each affected service and channel
	Started  map[string]time.Time                 `json:"started"` // each node's process; zero if it did not respond
	Behind   []string                             `json:"behind"`  // nodes that ran an earlier revision
	Work     workMarks                            `json:"work,omitzero"`
}

func (m *Manager) loggedRevision(c *endpoint.Call, number int64) (odb.Revision, error) {
	rev, err := project.History(c.Env.Store.History).Revision(c.Context(), number)
	if err == nil && rev.Revision == 0 {
		err = endpoint.NotFound("revision", strconv.FormatInt(number, 10))
	}
	return rev, err
}

// Verify counts the calls, runs and records that a revision affects since its checkpoint, and records the result.
func (m *Manager) Verify(c *endpoint.Call, in promotionapi.VerifyRequest) (promotionapi.CallVerification, error) {
	var first checkpoint
	starts := in.Checkpoint == ""
	if !starts {
		text, err := base64.RawURLEncoding.DecodeString(strings.TrimPrefix(in.Checkpoint, workCheckpoint))
		if err != nil || json.Unmarshal(text, &first) != nil || in.Revision != 0 && first.Revision != in.Revision {
			return promotionapi.CallVerification{}, odb.Faults{{Pointer: "/checkpoint", Message: "is not a checkpoint of this revision; omit it to start again"}}.Err("verify", "")
		}
	}
	scope, unreadable, err := m.verificationScope(c, cmp.Or(in.Revision, first.Revision), first.Newest)
	if err == nil && starts {
		first, in.Checkpoint, err = m.newCheckpoint(c, scope)
	}
	if err != nil {
		return promotionapi.CallVerification{}, err
	}
	r := project.Readings{
		Baseline: first.Baseline, First: first.Calls, Second: first.Calls,
		Incomplete: cmp.Or(unreadable, first.Work.Problem, first.Work.unmarked(scope.Keys()), m.uncounted(c, first), scope.ChangedAgain(), m.inactiveChange(c, scope)),
	}
	if !starts {
		var start time.Time
		if r.Second, start, err = m.countCalls(c, slices.Collect(maps.Keys(first.Calls)), first.From, c.Env.Now().Add(time.Minute)); err != nil {
			return promotionapi.CallVerification{}, err
		}
		errRecords := m.countRecords(c.Context(), first, in.Final, &r)
		errRuns := m.countRuns(c.Context(), first.Work, &r)
		r.Incomplete = cmp.Or(r.Incomplete, unreadableWork(errors.Join(errRecords, errRuns)))
		if !first.Start.Equal(start) { // the difference would include calls of the previous version
			r.Second, r.Incomplete = r.First, "statistics were incomplete during the verification; check Redis"
		}
	}
	out := scope.Verify(r)
	out.Checkpoint, out.CountsWork = in.Checkpoint, true
	err = m.updateVerifications(c, func(v *project.Verifications) { v.Record(scope, out, in.Final && r.Incomplete == "", c.Env.Now()) })
	if err != nil { // the result is still valid, and the promotion remains unverified for the next one
		out.Detail = strings.TrimPrefix(out.Detail+"; the result was not recorded: "+err.Error(), "; ")
	}
	return out, nil
}

// verificationScope returns the scope of a revision, by default of the latest promotion. started
// is the cluster's revision at the checkpoint, or 0 without one. unreadable says why it may lack workflows or integrations.
func (m *Manager) verificationScope(c *endpoint.Call, number, started int64) (_ *project.Scope, unreadable string, _ error) {
	journal, err := project.ReadJournal(c.Context(), m.Changes.Origins)
	if err != nil {
		return nil, "", err
	}
	earlier, err := project.ReadVerifications(c.Context(), m.Changes.Origins)
	if err != nil {
		return nil, "", err
	}
	s, history := &project.Scope{}, project.History(c.Env.Store.History)
	if number != 0 {
		s.Revision, err = m.loggedRevision(c, number)
	} else if started == 0 {
		s.Revision, err = history.Revision(c.Context(), journal.LatestPromotion())
	}
	if err != nil {
		return nil, "", err
	}
	if s.Snapshot, err = c.Env.Newest(c.Context()); err != nil {
		return nil, "", err
	}
	s.Started, s.Needs = s.Snapshot.Revision(), m.Changes.Code.Needs(s.Snapshot)
	if started != 0 {
		s.Started = min(s.Started, started)
	}
	s.Work, err = m.listWork(c.Context(), s.Snapshot)
	return s, unreadableWork(err), s.Load(c.Context(), history, journal, earlier)
}

// updateVerifications changes the record, and tries again if another writer or a revision intervenes.
func (m *Manager) updateVerifications(c *endpoint.Call, change func(*project.Verifications)) error {
	for attempt := 1; ; attempt++ {
		snap, err := c.Env.Newest(c.Context())
		if err != nil {
			return err
		}
		v, err := project.ReadVerifications(c.Context(), m.Changes.Origins)
		if err != nil {
			return err
		}
		change(&v)
		write := v.Write(snap.Revision())
		if write == nil {
			return nil
		}
		if _, err = m.Changes.Origins.ApplyJournaled(c.Context(), odb.ChangeSet{}, *write); err == nil || odb.KindOf(err) != odb.Conflict || attempt == changeset.CommitAttempts {
			return err
		}
	}
}

// Accept records that a revision and all earlier ones no longer affect verifications.
func (m *Manager) Accept(c *endpoint.Call, in promotionapi.AcceptRequest) error {
	snap, err := c.Env.Newest(c.Context())
	if err != nil {
		return err
	}
	number := cmp.Or(in.Revision, snap.Revision())
	if number < 0 || number > snap.Revision() {
		return endpoint.NotFound("revision", strconv.FormatInt(number, 10))
	}
	journal, err := project.ReadJournal(c.Context(), m.Changes.Origins)
	if err != nil {
		return err
	}
	scope, err := m.failureScope(c, snap)
	if err != nil {
		return err
	}
	c.About("revision", strconv.FormatInt(number, 10))
	return m.updateVerifications(c, func(v *project.Verifications) { v.Accept(scope, journal, number, c.Env.Now()) })
}

// newCheckpoint takes the first reading once no node runs the previous version.
func (m *Manager) newCheckpoint(c *endpoint.Call, s *project.Scope) (first checkpoint, encoded string, err error) {
	first = checkpoint{Revision: s.Revision.Revision, Newest: s.Started, From: c.Env.Now().Add(-project.BaselinePeriod), Started: map[string]time.Time{}}
	for start := time.Now(); ; first.Behind = nil {
		for _, n := range m.Cluster.Nodes(c.Context()) {
			first.Started[n.Name] = n.Started
			if !n.Started.IsZero() && n.Revision < s.Started {
				first.Behind = append(first.Behind, n.Name)
			}
		}
		if len(first.Behind) == 0 || time.Since(start) > activationWait || !backoff.Sleep(c.Context(), 100*time.Millisecond) {
			break
		}
	}
	keys := s.Keys()
	first.Baseline, err = s.Baseline(func(from, to time.Time) (map[string]promotionapi.CallOutcomes, error) {
		calls, _, err := m.countCalls(c, keys, from, to)
		return calls, err
	})
	if err != nil {
		return first, "", err
	}
	if first.Calls, first.Start, err = m.countCalls(c, keys, first.From, c.Env.Now().Add(time.Minute)); err != nil {
		return first, "", err
	}
	first.Work.Problem = unreadableWork(errors.Join(m.markRuns(c.Context(), s, &first), m.markRecords(c.Context(), s, &first)))
	text, err := json.Marshal(first)
	return first, base64.RawURLEncoding.EncodeToString(text), err
}

// deadLetterProblem matches the problem of a channel that has dead letters; nodes exchange only its
// text. They may be old, and new ones count as failed calls.
var deadLetterProblem = regexp.MustCompile(`^\d+ failed; `)

// inactiveChange names a changed definition that a node cannot activate; empty if there is none.
func (m *Manager) inactiveChange(c *endpoint.Call, s *project.Scope) string {
	for _, p := range m.Cluster.Problems(c.Context()) {
		if key := p.Kind + "/" + p.Name; s.Changed(key) && !deadLetterProblem.MatchString(p.Reason) {
			return key + " on node " + p.Node + ": " + p.Reason
		}
	}
	return ""
}

// countCalls returns the calls of services and channels on all nodes, and the start of the available statistics.
func (m *Manager) countCalls(c *endpoint.Call, keys []string, from, to time.Time) (calls map[string]promotionapi.CallOutcomes, start time.Time, err error) {
	calls = make(map[string]promotionapi.CallOutcomes, len(keys))
	for _, key := range keys {
		calls[key] = promotionapi.CallOutcomes{}
	}
	for _, scope := range []string{"service", "channel"} {
		figures, err := m.Figures(c.Context(), timeseriesapi.FiguresQuery{Scope: scope, From: from, To: to, By: "name"})
		if err != nil {
			return nil, start, err
		}
		if figures.From.After(start) {
			start = figures.From
		}
		for _, f := range figures.Items {
			if _, affected := calls[scope+"/"+f.Name]; affected {
				calls[scope+"/"+f.Name] = promotionapi.CallOutcomes{Succeeded: f.Count - f.Failed - f.Refused, Failed: f.Failed, Rejected: f.Refused}
			}
		}
	}
	return calls, start, nil
}

// uncounted says why the calls since a checkpoint may be incomplete or include the previous version; empty if not.
func (m *Manager) uncounted(c *endpoint.Call, first checkpoint) string {
	if len(first.Behind) > 0 {
		return "these nodes had not activated the revision: " + strings.Join(first.Behind, ", ")
	}
	silent := m.Stats(c.Context(), true).Coverage.Missing
	for _, n := range m.Cluster.Nodes(c.Context()) {
		switch started, known := first.Started[n.Name]; {
		case n.Joining:
		case n.Started.IsZero(), known && started.IsZero(), slices.Contains(silent, n.Name):
			return "node " + n.Name + " did not report its calls"
		case known && !started.Equal(n.Started):
			return "node " + n.Name + " restarted, so some of its calls may not be counted"
		}
	}
	return ""
}

// failureScope returns a scope that has only the recorded failures, as they apply to a configuration.
func (m *Manager) failureScope(c *endpoint.Call, snap *odb.Snapshot) (*project.Scope, error) {
	v, err := project.ReadVerifications(c.Context(), m.Changes.Origins)
	s := &project.Scope{Snapshot: snap}
	if err != nil || len(v.Failures) == 0 {
		return s, err
	}
	s.Needs = m.Changes.Code.Needs(snap)
	deployed, err := c.Env.Newest(c.Context()) // the packages of a preview may not be stored yet
	if err != nil {
		return s, err
	}
	s.Work, _ = m.listWork(c.Context(), deployed) //nolint:errcheck // the failure of unreadable work remains recorded
	return s, s.Load(c.Context(), c.Env.Store.History, project.Journal{}, v)
}

// ReactivatedFailures warns of the failed versions that a change restores. An unreadable record does not prevent the change.
func (m *Manager) ReactivatedFailures(c *endpoint.Call, now *odb.Snapshot, planned []odb.PlannedChange, reverts bool) []string {
	if len(planned) == 0 {
		return nil
	}
	before, errBefore := m.failureScope(c, now)
	if errBefore == nil && before.Needs == nil { // no failure is recorded
		return nil
	}
	after, errAfter := m.failureScope(c, project.Preview(now, planned))
	if err := cmp.Or(errBefore, errAfter); err != nil {
		return []string{"cannot check whether this restores a failed version: " + err.Error()}
	}
	return after.Reactivated(before, reverts)
}
