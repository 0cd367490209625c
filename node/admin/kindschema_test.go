package admin_test

import (
	"context"
	"strings"
	"testing"

	"signalbox.internal/odb"
)

func TestKindsMarkUnsupportedPresets(t *testing.T) {
	t.Parallel()
	for err, want := range map[error]bool{nil: false, context.DeadlineExceeded: false, odb.Errorf(odb.Invalid, "", "", "node old lacks it"): true} {
		r := newRigWith(t, func(cfg *parts, _ *box) {
			cfg.Admit = func(context.Context, []odb.Change) error { return err }
		})
		if got := strings.Contains(string(r.call(t, "GET", "/api/v1/kinds", "").body), `"x-unsupported":{"modbus.response_timeout":true}`); got != want {
			t.Errorf("after %v: marked = %v, want %v", err, got, want)
		}
	}
}
