package ledger

import (
	"encoding/json"
	"testing"
)

func TestConfirmationOfAnEarlierRelease(t *testing.T) {
	var s mirrorState
	if err := json.Unmarshal([]byte(`{"latest": {"run": "a", "rows": {"t": 12}, "confirmed": {"t": 10}}}`), &s); err != nil {
		t.Fatal(err)
	}
	for absent, asks := range map[int64]bool{10: false, 12: true} {
		if got := s.needsConfirmation(absentRows{ID: "t", Absent: absent, Digest: "d"}); got != asks {
			t.Errorf("%d rows: got a question: %t; want %t", absent, got, asks)
		}
	}
}
