package admin

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

const (
	baselinePeriod = 15 * time.Minute // before the revision
	activationWait = 10 * time.Second // for all nodes to run the revision, before counting starts
)

// checkpoint is the first reading of a verification. Statistics are stored by the minute, so only
// the difference of two readings separates the calls of two versions. The client holds it, which
// lets any node continue.
type checkpoint struct {
	Revision int64                       `json:"revision"`
	From     time.Time                   `json:"from"`
	Start    time.Time                   `json:"start"` // of the statistics that were available
	Baseline map[string]api.CallOutcomes `json:"baseline"`
	Calls    map[string]api.CallOutcomes `json:"calls"`   // of each affected service and channel
	Started  map[string]time.Time        `json:"started"` // each node's process; zero if it did not respond
	Behind   []string                    `json:"behind"`  // nodes that ran an earlier revision
}

func (a *API) loggedRevision(c *call, number int64) (odb.Revision, error) {
	revisions, err := a.cfg.Store.History(c.Context(), odb.HistoryQuery{After: max(0, number-1), Oldest: true, Limit: 1})
	if err != nil {
		return odb.Revision{}, err
	}
	if len(revisions) == 0 || revisions[0].Revision != number {
		return odb.Revision{}, missing("revision", strconv.FormatInt(number, 10))
	}
	return revisions[0], nil
}

func (a *API) verifyRevision(c *call) (any, error) {
	in, err := decode[api.VerifyRequest](c)
	if err != nil {
		return nil, err
	}
	rev, err := a.loggedRevision(c, in.Revision)
	if err != nil {
		return nil, err
	}
	snap, err := a.reader.newest(c.Context())
	if err != nil {
		return nil, err
	}
	starts := in.Checkpoint == ""
	if starts {
		if in.Checkpoint, err = a.newCheckpoint(c, snap, rev); err != nil {
			return nil, err
		}
	}
	var first checkpoint
	text, err := base64.RawURLEncoding.DecodeString(in.Checkpoint)
	if err != nil || json.Unmarshal(text, &first) != nil || first.Revision != in.Revision {
		return nil, odb.Faults{{Pointer: "/checkpoint", Message: "is not a checkpoint of this revision; omit it to start again"}}.Err("verify", "")
	}
	keys := slices.Sorted(maps.Keys(first.Calls))
	calls, start := first.Calls, first.Start
	if !starts {
		if calls, start, err = a.countCalls(c, keys, first.From, a.cfg.Now().Add(time.Minute)); err != nil {
			return nil, err
		}
	}
	out := project.Verify(keys, first.Baseline, first.Calls, calls)
	out.Revision, out.Checkpoint = in.Revision, in.Checkpoint
	if why := cmp.Or(a.uncounted(c, first), changedAgain(snap, rev)); why != "" && out.Result != api.VerificationFailed {
		out.Result, out.Detail = api.NotVerified, why
	}
	if !first.Start.Equal(start) { // the difference would include calls of the previous version
		out.Result, out.Detail = api.NotVerified, "statistics were incomplete during the verification; check Redis"
	}
	if out.Result == api.VerificationPassed {
		for _, p := range a.cfg.Cluster.Problems(c.Context()) {
			if slices.ContainsFunc(rev.Changes, func(e odb.LogEntry) bool { return e.Kind == p.Kind && e.Name == p.Name }) {
				out.Result, out.Detail = api.NotVerified, p.Kind+"/"+p.Name+" on node "+p.Node+": "+p.Reason
			}
		}
	}
	return out, nil
}

// newCheckpoint takes the first reading once no node runs the previous version. The baseline ends
// before the revision's minute, so a late or repeated verification never compares a version with itself.
func (a *API) newCheckpoint(c *call, snap *odb.Snapshot, rev odb.Revision) (encoded string, err error) {
	first := checkpoint{Revision: rev.Revision, From: a.cfg.Now().Add(-baselinePeriod), Started: map[string]time.Time{}}
	for start := time.Now(); ; first.Behind = nil {
		for _, n := range a.cfg.Cluster.Nodes(c.Context()) {
			if first.Started[n.Name] = n.Started; !n.Started.IsZero() && n.Revision < rev.Revision {
				first.Behind = append(first.Behind, n.Name)
			}
		}
		if len(first.Behind) == 0 || time.Since(start) > activationWait || !backoff.Sleep(c.Context(), 100*time.Millisecond) {
			break
		}
	}
	keys, end := project.Affected(rev.Changes, a.needs(snap)), rev.At.Truncate(time.Minute)
	if first.Baseline, _, err = a.countCalls(c, keys, end.Add(-baselinePeriod), end); err != nil {
		return "", err
	}
	if first.Calls, first.Start, err = a.countCalls(c, keys, first.From, a.cfg.Now().Add(time.Minute)); err != nil {
		return "", err
	}
	text, err := json.Marshal(first)
	return base64.RawURLEncoding.EncodeToString(text), err
}

// countCalls returns the calls of services and channels on all nodes, and the start of the available statistics.
func (a *API) countCalls(c *call, keys []string, from, to time.Time) (calls map[string]api.CallOutcomes, start time.Time, err error) {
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
func (a *API) uncounted(c *call, first checkpoint) string {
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

// changedAgain says why successful calls may be those of a later version; empty if not.
func changedAgain(now *odb.Snapshot, rev odb.Revision) string {
	for _, e := range rev.Changes {
		// A client changes its own definition when it subscribes.
		if d, _ := now.Get(e.Kind, e.Name); e.Op != odb.Delete && e.Kind != "pubsub" && d.Revision != rev.Revision {
			return e.Kind + "/" + e.Name + " was changed again after this revision"
		}
	}
	return ""
}
