package admin

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/connector/readings"
	"signalbox.internal/odb"
)

// bufferRecorder is an optional method of [Health].
type bufferRecorder interface {
	RecordBuffers(ctx context.Context, leases odb.Leases, node string) (lost []string, err error)
}

// recordBuffers records the readings that the removal of a node loses, and returns them as attributes for
// the audit log. It never prevents the removal, because the host may be dead or stolen.
func (a *API) recordBuffers(ctx context.Context, node string) (attrs []any) {
	recorder, ok := a.cfg.Health.(bufferRecorder)
	if !ok {
		return nil
	}
	lost, err := recorder.RecordBuffers(ctx, a.cfg.Store, node)
	if len(lost) > 0 {
		attrs = append(attrs, "readings", strings.Join(lost, "; "))
	}
	if err != nil {
		attrs = append(attrs, "error", err.Error())
	}
	return attrs
}

// unknownCount is the backlog of a channel that is not running, or of which a node does not respond.
const unknownCount = -1

func hasBuffer(channel json.RawMessage) bool {
	var spec struct {
		Transport string `json:"transport"`
	}
	return json.Unmarshal(channel, &spec) == nil && readings.Buffered(spec.Transport)
}

// countReadings adds the backlogs of the stopped channels that have a buffer to waiting.
func (a *API) countReadings(ctx context.Context, stopped []stoppedConsumer, waiting map[string]int64) {
	buffered := slices.DeleteFunc(slices.Clone(stopped), func(s stoppedConsumer) bool { return !s.buffered })
	if len(buffered) == 0 || a.cfg.Consumers == nil {
		return
	}
	all := a.cfg.Consumers(ctx).Channels
	for _, s := range buffered {
		waiting[s.queue] = unknownCount
		if i := slices.IndexFunc(all, func(c api.ChannelSummary) bool { return c.Channel == s.name && c.Backlog != nil }); i >= 0 {
			waiting[s.queue] = all[i].Backlog.Messages
		}
	}
}

func lostReadingsText(count int64) string {
	text := "any waiting messages"
	if count != unknownCount {
		text = waitingText(count)
	}
	return text + " in its buffer; such readings are not delivered, and are reported as a gap"
}
