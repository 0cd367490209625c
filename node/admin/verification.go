package admin

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

// activationWait is how long all nodes may take to run the revision, before counting starts.
const activationWait = 10 * time.Second

// checkpoint is the first reading of a verification. Statistics are stored by the minute, so only
// the difference of two readings separates the calls of two versions. The client holds it, which
// lets any node continue.
type checkpoint struct {
	Revision int64                       `json:"revision"`
	Newest   int64                       `json:"newest"` // the cluster's revision
	From     time.Time                   `json:"from"`
	Start    time.Time                   `json:"start"` // of the statistics that were available
	Baseline map[string]api.CallOutcomes `json:"baseline"`
	Calls    map[string]api.CallOutcomes `json:"calls"`   // of each affected service and channel
	Started  map[string]time.Time        `json:"started"` // each node's process; zero if it did not respond
	Behind   []string                    `json:"behind"`  // nodes that ran an earlier revision
}

func (a *API) loggedRevision(c *endpoint.Call, number int64) (odb.Revision, error) {
	rev, err := project.History(a.cfg.Store.History).Revision(c.Context(), number)
	if err == nil && rev.Revision == 0 {
		err = endpoint.NotFound("revision", strconv.FormatInt(number, 10))
	}
	return rev, err
}

func (a *API) verifyRevision(c *endpoint.Call) (any, error) {
	in, err := decode[api.VerifyRequest](c)
	if err != nil {
		return nil, err
	}
	var first checkpoint
	starts := in.Checkpoint == ""
	if !starts {
		text, err := base64.RawURLEncoding.DecodeString(in.Checkpoint)
		if err != nil || json.Unmarshal(text, &first) != nil || in.Revision != 0 && first.Revision != in.Revision {
			return nil, odb.Faults{{Pointer: "/checkpoint", Message: "is not a checkpoint of this revision; omit it to start again"}}.Err("verify", "")
		}
	}
	scope, err := a.verificationScope(c, cmp.Or(in.Revision, first.Revision), first.Newest)
	if err == nil && starts {
		first, in.Checkpoint, err = a.newCheckpoint(c, scope)
	}
	if err != nil {
		return nil, err
	}
	r := project.Readings{
		Baseline: first.Baseline, First: first.Calls, Second: first.Calls,
		Incomplete: cmp.Or(a.uncounted(c, first), scope.ChangedAgain(), a.inactiveChange(c, scope)),
	}
	if !starts {
		var start time.Time
		if r.Second, start, err = a.countCalls(c, slices.Collect(maps.Keys(first.Calls)), first.From, a.cfg.Now().Add(time.Minute)); err != nil {
			return nil, err
		}
		if !first.Start.Equal(start) { // the difference would include calls of the previous version
			r.Second, r.Incomplete = r.First, "statistics were incomplete during the verification; check Redis"
		}
	}
	out := scope.Verify(r)
	out.Checkpoint = in.Checkpoint
	err = a.updateVerifications(c, func(v *project.Verifications) { v.Record(scope, out, in.Final && r.Incomplete == "", a.cfg.Now()) })
	if err != nil { // the result is still valid, and the promotion remains unverified for the next one
		out.Detail = strings.TrimPrefix(out.Detail+"; the result was not recorded: "+err.Error(), "; ")
	}
	return out, nil
}

// verificationScope returns the scope of a revision, by default of the latest promotion. started
// is the cluster's revision at the checkpoint, or 0 without one.
func (a *API) verificationScope(c *endpoint.Call, number, started int64) (*project.Scope, error) {
	journal, err := project.ReadJournal(c.Context(), a.cfg.Origins)
	if err != nil {
		return nil, err
	}
	earlier, err := project.ReadVerifications(c.Context(), a.cfg.Origins)
	if err != nil {
		return nil, err
	}
	s, history := &project.Scope{}, project.History(a.cfg.Store.History)
	if number != 0 {
		s.Revision, err = a.loggedRevision(c, number)
	} else if started == 0 {
		s.Revision, err = history.Revision(c.Context(), journal.LatestPromotion())
	}
	if err != nil {
		return nil, err
	}
	if s.Snapshot, err = a.env.Newest(c.Context()); err != nil {
		return nil, err
	}
	s.Started, s.Needs = s.Snapshot.Revision(), a.cfg.Changes.Code.Needs(s.Snapshot)
	if started != 0 {
		s.Started = min(s.Started, started)
	}
	return s, s.Load(c.Context(), history, journal, earlier)
}

// updateVerifications changes the record, and tries again if another writer or a revision intervenes.
func (a *API) updateVerifications(c *endpoint.Call, change func(*project.Verifications)) error {
	for attempt := 1; ; attempt++ {
		snap, err := a.env.Newest(c.Context())
		if err != nil {
			return err
		}
		v, err := project.ReadVerifications(c.Context(), a.cfg.Origins)
		if err != nil {
			return err
		}
		change(&v)
		write := v.Write(snap.Revision())
		if write == nil {
			return nil
		}
		if _, err = a.cfg.Origins.ApplyJournaled(c.Context(), odb.ChangeSet{}, *write); err == nil || odb.KindOf(err) != odb.Conflict || attempt == changeset.CommitAttempts {
			return err
		}
	}
}

func (a *API) acceptRevision(c *endpoint.Call) (any, error) {
	in, err := decode[api.AcceptRequest](c)
	if err != nil {
		return nil, err
	}
	snap, err := a.env.Newest(c.Context())
	if err != nil {
		return nil, err
	}
	number := cmp.Or(in.Revision, snap.Revision())
	if number < 0 || number > snap.Revision() {
		return nil, endpoint.NotFound("revision", strconv.FormatInt(number, 10))
	}
	journal, err := project.ReadJournal(c.Context(), a.cfg.Origins)
	if err != nil {
		return nil, err
	}
	scope, err := a.failureScope(c, snap)
	if err != nil {
		return nil, err
	}
	c.About("revision", strconv.FormatInt(number, 10))
	return nil, a.updateVerifications(c, func(v *project.Verifications) { v.Accept(scope, journal, number, a.cfg.Now()) })
}

// newCheckpoint takes the first reading once no node runs the previous version.
func (a *API) newCheckpoint(c *endpoint.Call, s *project.Scope) (first checkpoint, encoded string, err error) {
	first = checkpoint{Revision: s.Revision.Revision, Newest: s.Started, From: a.cfg.Now().Add(-project.BaselinePeriod), Started: map[string]time.Time{}}
	for start := time.Now(); ; first.Behind = nil {
		for _, n := range a.cfg.Cluster.Nodes(c.Context()) {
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
	first.Baseline, err = s.Baseline(func(from, to time.Time) (map[string]api.CallOutcomes, error) {
		calls, _, err := a.countCalls(c, keys, from, to)
		return calls, err
	})
	if err != nil {
		return first, "", err
	}
	if first.Calls, first.Start, err = a.countCalls(c, keys, first.From, a.cfg.Now().Add(time.Minute)); err != nil {
		return first, "", err
	}
	text, err := json.Marshal(first)
	return first, base64.RawURLEncoding.EncodeToString(text), err
}

// deadLetterProblem matches the problem of a channel that has dead letters; nodes exchange only its
// text. They may be old, and new ones count as failed calls.
var deadLetterProblem = regexp.MustCompile(`^\d+ failed; `)

// inactiveChange names a changed definition that a node cannot activate; empty if there is none.
func (a *API) inactiveChange(c *endpoint.Call, s *project.Scope) string {
	for _, p := range a.cfg.Cluster.Problems(c.Context()) {
		if key := p.Kind + "/" + p.Name; s.Changed(key) && !deadLetterProblem.MatchString(p.Reason) {
			return key + " on node " + p.Node + ": " + p.Reason
		}
	}
	return ""
}

// countCalls returns the calls of services and channels on all nodes, and the start of the available statistics.
func (a *API) countCalls(c *endpoint.Call, keys []string, from, to time.Time) (calls map[string]api.CallOutcomes, start time.Time, err error) {
	calls = make(map[string]api.CallOutcomes, len(keys))
	for _, key := range keys {
		calls[key] = api.CallOutcomes{}
	}
	for _, scope := range []string{"service", "channel"} {
		figures, err := a.cfg.Figures(c.Context(), api.FiguresQuery{Scope: scope, From: from, To: to, By: "name"})
		if err != nil {
			return nil, start, err
		}
		if figures.From.After(start) {
			start = figures.From
		}
		for _, f := range figures.Items {
			if _, affected := calls[scope+"/"+f.Name]; affected {
				calls[scope+"/"+f.Name] = api.CallOutcomes{Succeeded: f.Count - f.Failed - f.Refused, Failed: f.Failed, Rejected: f.Refused}
			}
		}
	}
	return calls, start, nil
}

// uncounted says why the calls since a checkpoint may be incomplete or include the previous version; empty if not.
func (a *API) uncounted(c *endpoint.Call, first checkpoint) string {
	if len(first.Behind) > 0 {
		return "these nodes had not activated the revision: " + strings.Join(first.Behind, ", ")
	}
	silent := a.cfg.Stats(c.Context(), true).Coverage.Missing
	for _, n := range a.cfg.Cluster.Nodes(c.Context()) {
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
func (a *API) failureScope(c *endpoint.Call, snap *odb.Snapshot) (*project.Scope, error) {
	v, err := project.ReadVerifications(c.Context(), a.cfg.Origins)
	s := &project.Scope{Snapshot: snap}
	if err != nil || len(v.Failures) == 0 {
		return s, err
	}
	s.Needs = a.cfg.Changes.Code.Needs(snap)
	return s, s.Load(c.Context(), a.cfg.Store.History, project.Journal{}, v)
}

// reactivatedFailures warns of the failed versions that a change restores. An unreadable record does not prevent the change.
func (a *API) reactivatedFailures(c *endpoint.Call, now *odb.Snapshot, planned []odb.PlannedChange, reverts bool) []string {
	if len(planned) == 0 {
		return nil
	}
	before, errBefore := a.failureScope(c, now)
	if errBefore == nil && before.Needs == nil { // no failure is recorded
		return nil
	}
	after, errAfter := a.failureScope(c, project.Preview(now, planned))
	if err := cmp.Or(errBefore, errAfter); err != nil {
		return []string{"cannot check whether this restores a failed version: " + err.Error()}
	}
	return after.Reactivated(before, reverts)
}
