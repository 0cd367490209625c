package health

import (
	"context"
	"testing"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/wire/healthapi"
)

func TestConnectionIsUncheckedWhileItsWitnessesAreSilent(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		a, b, c bool // whether the node found the connection down
		want    string
	}{
		"one silent node":  {false, true, false, "node b is not responding"},
		"two silent nodes": {false, true, true, "node b is not responding; node c is not responding"},
		"also another":     {true, true, false, ""},
		"all nodes":        {true, true, true, ""},
	} {
		h := history{t: t, now: time.Now()}
		replies := []peer.Reply[report]{reply("a", report{}, nil), reply("b", report{}, nil), reply("c", report{}, nil)}
		for i, found := range []bool{test.a, test.b, test.c} {
			if found {
				replies[i].Answer.Connections = sftpDown
			}
		}
		h.expect(0, replies, "connection-down sftp")
		witnesses := h.witnesses["outgoing/sftp"]
		replies[0].Answer = report{}
		for i := 1; i < len(replies); i++ {
			replies[i].Err, replies[i].Node.State, replies[i].Node.Since = context.DeadlineExceeded, cluster.Unknown, h.now
		}
		gaps := h.expect(time.Hour, replies, "node-down b", "node-down c").Gaps
		if got := WhyUncheckedAlert(gaps, healthapi.ConditionConnectionDown, "outgoing/sftp", witnesses); got != test.want {
			t.Errorf("%s: unchecked because %q, want %q", name, got, test.want)
		}
	}
}
