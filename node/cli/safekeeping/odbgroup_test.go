package safekeeping

import (
	"strings"
	"testing"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/screen"
)

func TestRescueIsSuggestedOnlyWithoutMajority(t *testing.T) {
	t.Parallel()
	for want, awaitingLeader := range map[string]bool{"no leader": true, "no quorum": false} {
		var out strings.Builder
		group := client.ODBGroup{AwaitingLeader: awaitingLeader, Members: make([]client.ODBMember, 3)}
		groupTable(screen.New(&out, false, 0), group, 7)
		if !strings.HasPrefix(out.String(), want) || strings.Contains(out.String(), "rescue") == awaitingLeader {
			t.Errorf("with %s, the output is\n%s", want, &out)
		}
	}
}
