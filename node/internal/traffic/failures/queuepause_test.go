package failures

import (
	"testing"

	"signalbox.internal/node/internal/storage/deadletter"
)

// A second correction fails before its delivery while the outcome of the first is unknown.
func TestResendThatSendsNothingRetainsThePause(t *testing.T) {
	t.Parallel()
	claim := &deadletter.Claim{Letter: deadletter.Letter{Pauses: 1, PausedByResend: true}}
	pause := queuePause{claim: claim, pauseAfter: 1}
	pause.afterFailure(false)
	if claim.Pauses != 1 {
		t.Error("the queue has resumed")
	}
}
