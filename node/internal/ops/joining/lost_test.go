package joining

import (
	"context"
	"fmt"
	"strings"
	"syscall"
	"testing"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/member"
)

func TestCheckLost(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		gossip member.State
		probe  error
		want   string
	}{
		"running":             {cluster.Up, nil, "it is still responding"},
		"gossip port blocked": {cluster.Unknown, nil, "it is still responding"},
		"just killed":         {cluster.Up, fmt.Errorf("dial: %w", syscall.ECONNREFUSED), "<nil>"},
		"just powered off":    {cluster.Up, context.DeadlineExceeded, "retry in a minute"},
		"long gone":           {cluster.Unknown, context.DeadlineExceeded, "<nil>"},
	} {
		if got := fmt.Sprint(checkLost(member.View{State: c.gossip}, c.probe)); !strings.Contains(got, c.want) {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}
