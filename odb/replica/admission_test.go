package replica

import (
	"strings"
	"testing"

	"github.com/hashicorp/raft"
)

func TestGroupSpaceLimit(t *testing.T) {
	t.Parallel()
	members := []raft.Server{{ID: "a"}, {ID: "b"}, {ID: "c"}}
	ample, full := &memberSpace{Available: 1000, Backlog: 10}, &memberSpace{Available: -100, Backlog: 10}
	for name, tc := range map[string]struct {
		reports []*memberSpace
		want    int64
	}{
		"the smallest disk limits":             {[]*memberSpace{ample, {Available: 5, Backlog: 10}, ample}, 5},
		"the backlog has used the reserve":     {[]*memberSpace{ample, {Available: -5, Backlog: 10}, ample}, -5},
		"another program has filled one disk":  {[]*memberSpace{ample, full, ample}, 1000},
		"another program has filled two disks": {[]*memberSpace{ample, full, full}, -100},
		"members do not report":                {[]*memberSpace{nil, ample, nil}, 1000},
	} {
		if got := smallestUsableSpace(members, tc.reports); got.available != tc.want {
			t.Errorf("%s: %d bytes are available, want %d", name, got.available, tc.want)
		}
	}
}

// A member of the previous format blocks only the command that it does not know.
func TestMoveWaitsForUpgrade(t *testing.T) {
	t.Parallel()
	all := newGroup(t, steady, func(c *Config) {
		if c.ID == "box1" {
			c.format = 2
		}
	})
	must(t, all[0].publish(t.Context(), 1, 1))
	if _, err := all[0].MoveQueue(t.Context(), "a", "b", 1); err == nil || !strings.Contains(err.Error(), "runs an older version") {
		t.Errorf("the move returned %v", err)
	}
	requireSameRows(t, all)
}
