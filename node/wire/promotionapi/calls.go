package promotionapi

// The results of a [CallVerification].
const (
	VerificationPassed = "passed"
	VerificationFailed = "failed"
	NotVerified        = "not_verified"
)

// The reasons why a [CallVerification] has not passed. The first two are failures.
const (
	ReasonCallsFailed       = "calls_failed"
	ReasonEarlierFailure    = "earlier_failure"  // a change that failed before is still active
	ReasonNothingToCount    = "nothing_to_count" // no service or channel is affected, so waiting has no effect
	ReasonNoCalls           = "no_calls"
	ReasonSilent            = "silent"             // a service that was busy gets no calls
	ReasonEarlierUnverified = "earlier_unverified" // no calls have verified an earlier promotion
	ReasonIncomplete        = "incomplete"         // calls may be missing, or be those of another version
)

// VerifyRequest asks whether the calls that a revision affects succeed.
type VerifyRequest struct {
	Revision   int64  `json:"revision,omitempty" jsonschema:"the default is the latest promotion"`
	Checkpoint string `json:"checkpoint,omitempty" jsonschema:"from the first response; without it, counting starts now"`
	Final      bool   `json:"final,omitempty" jsonschema:"this is the last reading, so the cluster records what has passed; it always records failures"`
}

// AcceptRequest stops failed and unverified revisions from affecting later verifications.
type AcceptRequest struct {
	Revision int64 `json:"revision,omitempty" jsonschema:"accept this and all earlier revisions; the default is the newest"`
}

// CallVerification compares the calls since a checkpoint with those before the revision, on all nodes.
type CallVerification struct {
	Revision   int64           `json:"revision"`
	Result     string          `json:"result" jsonschema:"passed, failed or not_verified"`
	Reason     string          `json:"reason,omitempty" jsonschema:"failed: calls_failed, runs_failed, records_rejected or earlier_failure; not verified: nothing_to_count, no_calls, runs_unfinished, silent, earlier_unverified or incomplete"`
	Detail     string          `json:"detail,omitempty" jsonschema:"why it has not passed"`
	Checkpoint string          `json:"checkpoint,omitempty" jsonschema:"opaque; valid on every node"`
	Items      []VerifiedCalls `json:"items"`
	CountsWork bool            `json:"counts_work,omitempty" jsonschema:"always true: workflow runs and integration records are counted too"`
}

// VerifiedCalls is the result for one service, channel, workflow or integration.
type VerifiedCalls struct {
	Kind     string       `json:"kind" jsonschema:"service or channel, which count calls; workflow, which counts runs; or integration, which counts records"`
	Name     string       `json:"name"`
	Result   string       `json:"result" jsonschema:"passed, failed or not_verified"`
	Reason   string       `json:"reason,omitempty" jsonschema:"calls_failed, runs_failed, records_rejected, earlier_failure, no_calls, runs_unfinished, silent or earlier_unverified"`
	Revision int64        `json:"revision,omitempty" jsonschema:"the revision that affects it, which may precede the requested one"`
	Before   CallOutcomes `json:"before" jsonschema:"before the first change that has not passed: the calls of 15 whole minutes, or the latest runs and their records"`
	After    CallOutcomes `json:"after"`
}

// CallOutcomes counts completed calls, workflow runs or records.
type CallOutcomes struct {
	Succeeded int64 `json:"succeeded"`
	Failed    int64 `json:"failed" jsonschema:"status 500 or higher; parked runs"`
	Rejected  int64 `json:"rejected" jsonschema:"status 400 to 499; failed runs; rejected records"`
}
