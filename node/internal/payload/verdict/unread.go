package verdict

import "net/http"

// Unread is the reason why a response has a status, but no body.
type Unread string

// The reasons.
const (
	TooLarge    Unread = "too_large"
	Interrupted Unread = "interrupted" // by a lost connection, a timeout or damaged compression
)

// judgeUnread judges the response of a target by its status alone. An error without a cause permits a retry.
func judgeUnread(r Response, request Request) Verdict {
	if !isSuccess(r.Status) && r.Status != http.StatusSeeOther {
		return failure("the API returned %d", r.Status)
	}
	if r.Unread == TooLarge {
		if isSuccess(r.Status) && request.IsReturned && !request.HasCondition { // the later target rejects the record
			return Verdict{State: Complete}
		}
		return unconfirmed("the response is too large: it exceeds the connection's max_answer", "")
	}
	// These bodies can report a failure, or be a sign-in page.
	hasOutcome := r.Status == http.StatusOK || r.Status == http.StatusMultiStatus || r.Status == http.StatusSeeOther
	isUsed := request.IsReturned || request.HasCondition || hasOutcome && !request.AcceptErrors
	switch {
	case request.isIdempotent():
		return failure("the response was interrupted")
	case isUsed:
		return unconfirmed("the response was interrupted after its status", "")
	}
	return Verdict{State: Complete}
}
