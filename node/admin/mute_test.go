package admin_test

import (
	"context"
	"strings"
	"testing"

	"signalbox.internal/odb"
)

func TestScheduledMuteWaitsForOlderMembers(t *testing.T) {
	t.Parallel()
	r := newRigWith(t, func(cfg *parts, _ *box) {
		cfg.AdmitScheduledMute = func(context.Context) error { return odb.Errorf(odb.Invalid, "", "", "node old lacks it") }
	})
	for body, rejected := range map[string]bool{`{"for":"1h"}`: false, `{"for":"1h","from":"2099-01-01T00:00:00Z"}`: true} {
		if got := r.call(t, "POST", "/api/v1/alert-mutes", body); strings.Contains(string(got.body), "node old lacks it") != rejected {
			t.Errorf("%s: got %s, want rejected = %v", body, got.body, rejected)
		}
	}
}
