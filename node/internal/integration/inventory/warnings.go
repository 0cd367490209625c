package inventory

import (
	"context"
	"slices"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

var integrationsPaused = message.Template{Code: "status_integrations_paused", Text: "integrations with a paused channel: {list}"}

// Warnings reports paused integrations, for the cluster's status. They are not findings,
// because a pause must not raise an alert or block an upgrade. snap may be nil.
func (c *Cache) Warnings(ctx context.Context, snap *odb.Snapshot, sources Sources) (warnings message.List) {
	if snap == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, 500*time.Millisecond)
	defer cancel()
	all, _ := c.List(ctx, snap, sources) //nolint:errcheck // the next status reads the remaining packages
	var paused []string
	for _, in := range all {
		isPaused := func(d odb.Named[*odb.ChannelSpec]) bool { return snap.ChannelControls()[d.ID].Paused }
		if slices.ContainsFunc(slices.Concat(in.Channels, in.Queues), isPaused) {
			paused = append(paused, in.Name)
		}
	}
	if len(paused) > 0 {
		const most = 5
		warnings.Add(integrationsPaused.Listing("list", paused, most))
	}
	return warnings
}
