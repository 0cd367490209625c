package pause

import (
	"reflect"
	"testing"
	"time"

	"signalbox.internal/node/api/base"
)

func TestStoredReasonsHaveCauses(t *testing.T) {
	const restored = "it was restored from the backup of 2030-01-02 03:04 UTC"
	if got := RestoreReason(time.Date(2030, 1, 2, 4, 4, 5, 0, time.FixedZone("", 3600))); got != restored {
		t.Errorf("the stored reason is %q, want %q", got, restored)
	}
	for reason, want := range map[string]*base.Cause{
		restored: {Code: "restore", Params: map[string]string{"at": "2030-01-02T03:04:00Z"}},
		"its damaged ODB lost records that prevent repeated work": {Code: "salvage"},
		"a later release has paused it":                           nil,
	} {
		if got := CauseOf(reason); !reflect.DeepEqual(got, want) {
			t.Errorf("%q: got %+v, want %+v", reason, got, want)
		}
	}
}
