package backlog

import (
	"context"
	"slices"

	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
)

// The codes of the risks to queues.
const (
	codeBacklog      = "backlog"
	codeSubscription = "subscription"
)

// Risks names the queues that lose their consumer, also through deletions that are only
// proposed. An empty queue counts too, so that the digest does not change with the traffic.
func (k Checker) Risks(ctx context.Context, snap *odb.Snapshot, items []promotionapi.MergeItem, planned []odb.PlannedChange) (risks []promotionapi.MergeNotice) {
	proposed := map[string]bool{}
	planned = slices.Clip(planned)
	for _, item := range items {
		if item.Op == odb.Delete && item.Action != promotionapi.MergeCopy && item.Answer == "" {
			proposed[item.ID] = true
			planned = append(planned, odb.PlannedChange{Change: odb.Change{Op: odb.Delete, Kind: item.Kind, Name: item.Name}})
		}
	}
	stopped := plannedStops(snap, odb.Changes(planned))
	waiting, err := k.waitingIn(ctx, stopped)
	for _, s := range stopped {
		n := promotionapi.MergeNotice{Code: codeBacklog, Item: s.kind + "/" + s.name}
		if s.topic != "" {
			n.Code = codeSubscription
		}
		warning := s.warning("would orphan", waiting[s.queue])
		if err != nil {
			warning = orphansUnknown.New("details", "would orphan")
			warning.Text = n.Item + ": " + warning.Text
		} else if proposed[n.Item] {
			warning = s.proposal(waiting[s.queue])
		}
		n.Message, n.Cause = warning.Text, warning.Cause
		risks = append(risks, n)
	}
	return risks
}
