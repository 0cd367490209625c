package consumer

import (
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/wire/channelapi"
)

// electing is a source that leaves its messages to another node.
type electing struct {
	connector.Source
	holder string
}

func (e electing) Standby() (string, time.Time, bool) { return e.holder, time.Now(), true }

func TestSourceThatElectsAnotherNodeIsOnStandby(t *testing.T) {
	f := &channelRunner{m: &Manager{cfg: Config{NodeUp: func(name string) bool { return name != "dead" }}}}
	for holder, want := range map[string]string{"b": "node b consumes", "dead": "node dead holds the channel's lease but is not up", "": "waiting for"} {
		f.session.Store(&session{source: electing{holder: holder}})
		status := channelapi.ChannelStatus{State: channelapi.ChannelUp}
		if f.applyStandbyFromSource(&status); status.State != channelapi.ChannelStandby || !strings.HasPrefix(status.Reason, want) {
			t.Errorf("holder %q: got %s: %s", holder, status.State, status.Reason)
		}
	}
}
