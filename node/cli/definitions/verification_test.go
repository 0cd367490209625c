package definitions

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/wire/promotionapi"
)

func TestExplainLostToken(t *testing.T) {
	t.Parallel()
	for code, want := range map[string]bool{api.CodeUnauthorized: true, api.CodeForbidden: false} {
		err := explainLostToken(fmt.Errorf("verify: %w", &api.Problem{Code: code}))
		if strings.Contains(err.Error(), "node restarted") != want {
			t.Errorf("%s: got %v", code, err)
		}
	}
}

func TestFailureHint(t *testing.T) {
	t.Parallel()
	for detail, want := range map[string]string{"3 calls failed": "revert 29", "service/s: " + merge.HotfixDetail: "--untracked"} {
		v := promotionapi.CallVerification{Detail: detail, Items: []promotionapi.VerifiedCalls{{Result: promotionapi.VerificationFailed, Revision: 29}}}
		if got := failureHint(v); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", detail, got, want)
		}
	}
}

func TestDescribeOutcomes(t *testing.T) {
	t.Parallel()
	for kind, want := range map[string]string{
		"service": "1 succeeded, 2 failed, 3 rejected", "workflow": "1 runs succeeded, 2 parked, 3 failed", "integration": "1 records accepted, 3 rejected",
	} {
		if got := describeOutcomes(promotionapi.VerifiedCalls{Kind: kind, After: promotionapi.CallOutcomes{Succeeded: 1, Failed: 2, Rejected: 3}}); got != want {
			t.Errorf("%s: got %q, want %q", kind, got, want)
		}
	}
}
