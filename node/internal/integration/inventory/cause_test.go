package inventory

import (
	"testing"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/odb"
)

func TestSummaryHasTheCauseOfItsPause(t *testing.T) {
	paused := func(code string) channelapi.ChannelStatus {
		return channelapi.ChannelStatus{State: channelapi.ChannelPaused, Cause: base.NewCause(code)}
	}
	for want, c := range map[string]struct {
		control odb.ChannelControl
		live    channelapi.ChannelStatus
		missing []string
	}{
		base.CauseOperator:     {control: odb.ChannelControl{Paused: true, By: "ann"}, missing: []string{"sku"}},
		base.CausePauseAfter:   {live: paused(base.CausePauseAfter)},
		base.CauseChangedInput: {live: paused(base.CausePauseAfter), missing: []string{"sku"}},
		base.CauseThrottled:    {live: paused(base.CauseThrottled), missing: []string{"sku"}},
	} {
		s := integrationapi.Summary{State: integrationapi.StateDisabled}
		addChannel(&s, odb.Named[*odb.ChannelSpec]{S: &odb.ChannelSpec{Enabled: true}}, c.control, c.live)
		SetMissing(&s, c.missing)
		if !s.Cause.Is(want) {
			t.Errorf("got the cause %+v, want %s", s.Cause, want)
		}
	}
}
