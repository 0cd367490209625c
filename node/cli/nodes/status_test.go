package nodes

import (
	"testing"

	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/statusapi"
)

// While the database is away nobody knows of backups: that is no "never".
func TestBackupText(t *testing.T) {
	t.Parallel()
	for state, want := range map[string]string{"up": "never", "down": "unknown because the database is down"} {
		if got := backupText(statusapi.Status{ODB: statusapi.Part{State: state}}); got != want {
			t.Errorf("with a database that is %s: %q, want %q", state, got, want)
		}
	}
}

func TestCoveredFindingClaimsNoCause(t *testing.T) {
	t.Parallel()
	got := findingText(healthapi.Finding{Message: "Service s has 2 unresolved messages.", Detail: "truncated", CausedBy: "lab"})
	if want := "Service s has 2 unresolved messages: truncated (no separate alert during the incident of connection lab)"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// Of a node that does not answer nobody knows the revision.
func TestRevisionText(t *testing.T) {
	t.Parallel()
	for want, s := range map[string]statusapi.Status{
		"48, on every node":         {Revision: 48, Level: true, Nodes: statusapi.NodeCounts{Up: 3}},
		"48, on 2 of 3 nodes":       {Revision: 48, Level: true, Nodes: statusapi.NodeCounts{Up: 2, Unknown: 1}},
		"48, not yet on every node": {Revision: 48, Nodes: statusapi.NodeCounts{Up: 3}},
	} {
		if got := revisionText(s); got != want {
			t.Errorf("%+v is %q, want %q", s, got, want)
		}
	}
}
