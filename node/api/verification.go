package api

// The results of a [CallVerification].
const (
	VerificationPassed = "passed"
	VerificationFailed = "failed"
	NotVerified        = "not_verified"
)

// VerifyRequest asks whether the calls that a revision affects succeed.
type VerifyRequest struct {
	Revision   int64  `json:"revision"`
	Checkpoint string `json:"checkpoint,omitempty" jsonschema:"from the first response; without it, counting starts now"`
}

// CallVerification compares the calls since a checkpoint with those before the revision, on all nodes.
type CallVerification struct {
	Revision   int64           `json:"revision"`
	Result     string          `json:"result" jsonschema:"passed, failed or not_verified"`
	Detail     string          `json:"detail,omitempty" jsonschema:"why it has not passed"`
	Checkpoint string          `json:"checkpoint,omitempty" jsonschema:"opaque; valid on every node"`
	Items      []VerifiedCalls `json:"items"`
}

// VerifiedCalls is the result for one service or channel.
type VerifiedCalls struct {
	Kind   string       `json:"kind"`
	Name   string       `json:"name"`
	Result string       `json:"result" jsonschema:"passed, failed or not_verified"`
	Before CallOutcomes `json:"before" jsonschema:"in the 15 whole minutes before the revision"`
	After  CallOutcomes `json:"after"`
}

// CallOutcomes counts completed calls.
type CallOutcomes struct {
	Succeeded int64 `json:"succeeded"`
	Failed    int64 `json:"failed" jsonschema:"status 500 or higher"`
	Rejected  int64 `json:"rejected" jsonschema:"status 400 to 499"`
}
