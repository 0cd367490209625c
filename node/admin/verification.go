package admin

import (
	"encoding/base64"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/odb"
)

// baselinePeriod is the time before a verification with whose calls it compares.
const baselinePeriod = 15 * time.Minute

// checkpoint is the first reading of a verification. Statistics are stored by the minute, so only
// the difference of two readings separates the calls of two versions. The client holds it, which
// lets any node continue.
type checkpoint struct {
	Revision int64                       `json:"revision"`
	From     time.Time                   `json:"from"`
	Start    time.Time                   `json:"start"` // of the statistics that were available
	Calls    map[string]api.CallOutcomes `json:"calls"`
	Missing  []string                    `json:"missing"` // nodes that did not respond
}

func (a *API) verifyRevision(c *call) (any, error) {
	in, err := decode[api.VerifyRequest](c)
	if err != nil {
		return nil, err
	}
	revisions, err := a.cfg.Store.History(c.Context(), odb.HistoryQuery{After: max(0, in.Revision-1), Oldest: true, Limit: 1})
	if err != nil {
		return nil, err
	}
	if len(revisions) == 0 || revisions[0].Revision != in.Revision {
		return nil, missing("revision", strconv.FormatInt(in.Revision, 10))
	}
	first := checkpoint{Revision: in.Revision, From: a.cfg.Now().Add(-baselinePeriod)}
	if in.Checkpoint != "" {
		text, err := base64.RawURLEncoding.DecodeString(in.Checkpoint)
		if err != nil || json.Unmarshal(text, &first) != nil || first.Revision != in.Revision {
			return nil, odb.Faults{{Pointer: "/checkpoint", Message: "is not a checkpoint of this revision; omit it to start again"}}.Err("verify", "")
		}
	}
	snap, err := a.reader.newest(c.Context())
	if err != nil {
		return nil, err
	}
	second, err := a.readCalls(c, first)
	if err != nil {
		return nil, err
	}
	if in.Checkpoint == "" {
		text, err := json.Marshal(second)
		if err != nil {
			return nil, err
		}
		first, in.Checkpoint = second, base64.RawURLEncoding.EncodeToString(text)
	}
	out := project.Verify(project.Affected(revisions[0].Changes, a.needs(snap)), first.Calls, second.Calls)
	out.Revision, out.Checkpoint = in.Revision, in.Checkpoint
	if why := inconclusive(snap, revisions[0], slices.Concat(first.Missing, second.Missing)); why != "" && out.Result != api.VerificationFailed {
		out.Result, out.Detail = api.NotVerified, why
	}
	if !first.Start.Equal(second.Start) { // the difference would include calls of the previous version
		out.Result, out.Detail = api.NotVerified, "statistics were incomplete during the verification; check Redis"
	}
	if problems := a.problemsOf(changedBy(revisions[0])...); len(problems) > 0 && out.Result == api.VerificationPassed {
		out.Result, out.Detail = api.NotVerified, problems[0].Kind+"/"+problems[0].Name+": "+problems[0].Reason
	}
	return out, nil
}

// readCalls counts the calls of all services and channels since the start of a checkpoint's period.
func (a *API) readCalls(c *call, reading checkpoint) (checkpoint, error) {
	reading.Calls, reading.Missing = map[string]api.CallOutcomes{}, a.cfg.Stats(c.Context(), true).Coverage.Missing
	for _, scope := range []string{"service", "channel"} {
		figures, err := a.cfg.Figures(c.Context(), api.FiguresQuery{Scope: scope, From: reading.From, To: a.cfg.Now().Add(time.Minute), By: "name"})
		if err != nil {
			return reading, err
		}
		if scope == "service" || figures.From.After(reading.Start) {
			reading.Start = figures.From
		}
		for _, f := range figures.Items {
			reading.Calls[scope+"/"+f.Name] = api.CallOutcomes{Succeeded: f.Count - f.Failed - f.Refused, Failed: f.Failed, Rejected: f.Refused}
		}
	}
	return reading, nil
}

// inconclusive says why successful calls do not verify a revision; empty if they do.
func inconclusive(now *odb.Snapshot, rev odb.Revision, silent []string) string {
	if len(silent) > 0 {
		slices.Sort(silent)
		return "these nodes did not report their calls: " + strings.Join(slices.Compact(silent), ", ")
	}
	for _, e := range rev.Changes {
		counted := e.Op != odb.Delete && (e.Kind == "service" || e.Kind == "channel")
		if d, _ := now.Get(e.Kind, e.Name); counted && d.Revision != rev.Revision {
			return e.Kind + "/" + e.Name + " was changed again after this revision"
		}
	}
	return ""
}
