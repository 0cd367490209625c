package rejoin

import (
	"maps"
	"testing"
)

func TestCauseSumsStoredReports(t *testing.T) {
	const released = "Review the audit log and any dead letters, then run signalbox odb accept. Access changes: 1. Dead letters: 28. Retained in a"
	got := CauseOf(released + "; " + reportPrefix + counts{deadLetters: 2}.String() + "Retained in b")
	if want := map[string]string{"access": "1", "dead_letters": "30"}; got == nil || !maps.Equal(got.Params, want) {
		t.Errorf("got %+v, want %v", got, want)
	}
	if got := CauseOf("the merge has failed: 1."); got != nil {
		t.Errorf("another problem has the cause %+v", got)
	}
}
