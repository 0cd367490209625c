package safekeeping

import (
	"strings"
	"testing"

	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/placementapi"
)

func TestRescueIsSuggestedOnlyWithoutMajority(t *testing.T) {
	t.Parallel()
	for want, awaitingLeader := range map[string]bool{"no leader": true, "no quorum": false} {
		var out strings.Builder
		group := placementapi.ODBGroup{AwaitingLeader: awaitingLeader, Members: make([]placementapi.ODBMember, 3)}
		groupTable(screen.New(&out, false, 0), group, 7)
		if !strings.HasPrefix(out.String(), want) || strings.Contains(out.String(), "rescue") == awaitingLeader {
			t.Errorf("with %s, the output is\n%s", want, &out)
		}
	}
}

func TestGroupTableExplainsWithheldCopy(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		outvoted string
		behind   int64
		needed   []string
		want     bool
	}{
		"the quorum needs the copy": {"b", 9, []string{"a", "b"}, true},
		"the voter is in sync":      {"b", 0, []string{"a", "b"}, false},
		"the voter is not needed":   {"b", 9, nil, false},
		"a follower is outvoted":    {"a", 9, []string{"a", "b"}, false},
	} {
		group := placementapi.ODBGroup{
			Majority: true, Leader: "b", Needed: c.needed,
			Members:    []placementapi.ODBMember{{Name: "a", Answers: true, Behind: c.behind}, {Name: "b", Answers: true, Leader: true}, {Name: "c"}},
			Comparison: &placementapi.ODBComparison{Differences: []placementapi.ODBDifference{{Node: c.outvoted, Outvoted: true}}},
		}
		var out strings.Builder
		groupTable(screen.New(&out, false, 0), group, 7)
		if strings.Contains(out.String(), "Start a member of the majority") != c.want || strings.Contains(out.String(), "rescue") {
			t.Errorf("%s: the output is\n%s", name, &out)
		}
	}
}
