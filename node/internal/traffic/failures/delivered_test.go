package failures

import (
	"io"
	"strings"
	"testing"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
)

func TestNodesThatCannotRuleOutADelivery(t *testing.T) {
	type reply = peer.Reply[deliveredResponse]
	failed := time.Unix(1.8e9, 0)
	lost := func(offset time.Duration) reply {
		return reply{Answer: deliveredResponse{LostBefore: failed.Add(offset)}}
	}
	down := func(offset time.Duration) reply {
		return reply{Node: member.View{State: cluster.Down, Since: failed.Add(offset)}, Err: io.EOF}
	}
	for name, c := range map[string]struct {
		reply reply
		want  string
	}{
		"complete":        {reply{}, ""},
		"crashed later":   {lost(48 * time.Hour), "no complete record"},
		"crashed before":  {lost(-23 * time.Hour), "no complete record"},
		"crashed earlier": {lost(-25 * time.Hour), ""},
		"silent":          {reply{Err: io.EOF}, "does not respond"},
		"down":            {down(-time.Hour), "does not respond"},
		"down for long":   {down(-25 * time.Hour), ""},
		"never started":   {reply{Node: member.View{Joining: true}, Err: io.EOF}, ""},
	} {
		if got := doubtOf(c.reply, failed); !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
