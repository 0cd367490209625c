package health

import (
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/node/internal/traffic/consumer"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/odb/message"
)

var messagesMissing = message.Template{
	Code: "messages_missing",
	Text: "messages may be missing from before {at}, when the source found a gap; ask the sender to resend them",
}

// observeLostMessages reports the gaps that a channel's source has found, the newest first.
func (e *evaluation) observeLostMessages(name string, all []consumer.Observation) {
	var gaps []consumer.Gap
	for _, c := range all {
		gaps = consumer.MergeGaps(gaps, c.SourceGaps)
	}
	if len(gaps) == 0 {
		return
	}
	o := observe(healthapi.ConditionMessagesLost, "channel", name, fmt.Sprintf("Channel %s may have missed messages.", name))
	var reasons []string
	for _, gap := range slices.Backward(gaps) {
		reasons = append(reasons, gap.String())
		o.Since, o.Latest = instant.Earliest(o.Since, gap.Found), instant.Latest(o.Latest, gap.Found)
	}
	o.Value, o.Detail = float64(len(gaps)), strings.Join(reasons, "; ")
	o.Cause = messagesMissing.New("at", timeParam(o.Latest)).Cause
	e.add(o)
}
