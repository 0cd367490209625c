package older

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"time"

	"signalbox.internal/app/problem"
	"signalbox.internal/node/api"
)

// settleTime is how long the nodes may take to activate a revision.
const settleTime = 15 * time.Second

const reasonNewFindings = "new_findings"

// checkpoint is the state of a verification, which the caller holds.
type checkpoint struct {
	Started  time.Time `json:"started"`  // by the app's clock
	Baseline []string  `json:"baseline"` // the findings that precede the revision
}

// verify fails a revision if the cluster has a new health finding or stays out of sync. It never passes one.
func (t Transport) verify(ctx context.Context, in api.VerifyRequest) (api.CallVerification, error) {
	out := api.CallVerification{
		Revision: in.Revision, Checkpoint: in.Checkpoint, Items: []api.VerifiedCalls{},
		Result: api.NotVerified, Reason: codeOlderRelease, Detail: "this cluster runs an older release, which cannot count the calls of a revision",
	}
	if in.Revision == 0 { // the cluster has no record of its latest promotion
		out.Reason = api.ReasonNothingToCount
		return out, nil
	}
	status, err := t.Client.Status(ctx)
	if err != nil || status.Health == nil {
		return out, err
	}
	if out.Checkpoint == "" {
		if out.Checkpoint, err = t.newCheckpoint(ctx, in.Revision, status.Health.Findings); err != nil {
			return out, err
		}
	}
	var c checkpoint
	if json.Unmarshal([]byte(out.Checkpoint), &c) != nil {
		return out, problem.Refuse(http.StatusBadRequest, api.CodeBadRequest, "invalid checkpoint; omit it to start again")
	}
	if found := c.regressions(status, in.Revision, t.Now()); len(found) > 0 {
		out.Result, out.Reason = api.VerificationFailed, reasonNewFindings
		out.Detail = "new since the promotion: " + strings.Join(found[:min(len(found), 3)], " ")
	}
	return out, nil
}

func (t Transport) newCheckpoint(ctx context.Context, revision int64, findings []api.Finding) (string, error) {
	history, err := t.Client.History(ctx, api.HistoryQuery{Before: revision + 1, Limit: 1})
	if err != nil {
		return "", err
	}
	if len(history.Items) == 0 || history.Items[0].Revision != revision {
		return "", problem.Refuse(http.StatusNotFound, api.CodeNotFound, "revision %d is not in the history", revision)
	}
	c := checkpoint{Started: t.Now()}
	for _, f := range findings {
		if f.Since.Before(history.Items[0].At) { // a critical finding may also become a warning
			c.Baseline = append(c.Baseline, findingKey(f, f.Severity), findingKey(f, api.HealthWarning))
		}
	}
	text, err := json.Marshal(c)
	return string(text), err
}

func findingKey(f api.Finding, severity string) string {
	return severity + " " + f.Rule + " " + f.Kind + "/" + f.Name
}

func (c checkpoint) regressions(status api.Status, revision int64, now time.Time) (found []string) {
	settled := now.Sub(c.Started) >= settleTime
	for _, f := range status.Health.Findings {
		if (settled || f.Kind != "node") && !slices.Contains(c.Baseline, findingKey(f, f.Severity)) {
			found = append(found, f.Message)
		}
	}
	if settled && (status.Revision < revision || status.Revision == revision && !status.Level) {
		found = append(found, "The nodes are not in sync.")
	}
	return found
}
