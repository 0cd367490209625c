package integrationapi

import (
	"net/http"
	"time"

	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// CauseApprovalRequired is the code of the reason of a record that waits for an approval.
const CauseApprovalRequired = "approval_required"

// Question asks a person to approve a record.
type Question struct {
	Text    string    `json:"text" jsonschema:"the message of the check"`
	Version string    `json:"version" jsonschema:"pass it to the decision, which then fails if the record or the text has changed"`
	Since   time.Time `json:"since"`
	Due     time.Time `json:"due" jsonschema:"when it expires, which rejects the record"`

	EqualApproved bool `json:"equal_approved,omitempty" jsonschema:"an equal record was approved while this one waited"`
}

// Remark returns a warning to append to the text, or "".
func (q *Question) Remark() string {
	if q.EqualApproved {
		return " (an equal record was already approved; if it was sent twice by mistake, decline this one)"
	}
	return ""
}

// RecordDecision names the question that is decided.
type RecordDecision struct {
	ID      string `json:"id" jsonschema:"of the record"`
	Version string `json:"version" jsonschema:"of its question"`
}

// The values of [ApprovedRecord.Outcome].
const (
	ApprovalDone   = "done"
	ApprovalAsked  = "asked"
	ApprovalFailed = "failed"
)

// ApprovedRecord is the result of [ApproveRecord].
type ApprovedRecord struct {
	Outcome string `json:"outcome" jsonschema:"done; asked if it waits with another question; or failed (see error) if it is now a rejected record, whose resend needs no further approval"`
	Error   string `json:"error,omitempty"`
}

// ApproveRecord is POST /integrations/{name}/approvals/approve.
var ApproveRecord = wire.Op[wire.NameAndBody[RecordDecision], ApprovedRecord]{
	ID:      "approveRecord",
	Method:  http.MethodPost,
	Path:    "/integrations/{name}/approvals/approve",
	Role:    odb.Operator,
	Effect:  wire.Mutating,
	Timeout: 2 * time.Minute,
	Summary: "Approve a record that waits at a check in the name of the caller's account, and resend it.",
}

// DeclineRecord is POST /integrations/{name}/approvals/decline.
var DeclineRecord = wire.Op[wire.NameAndBody[RecordDecision], wire.None]{
	ID:      "declineRecord",
	Method:  http.MethodPost,
	Path:    "/integrations/{name}/approvals/decline",
	Role:    odb.Operator,
	Effect:  wire.Mutating,
	Summary: "Decline a record that waits at a check in the name of the caller's account. It is not delivered, and needs no further action.",
}
