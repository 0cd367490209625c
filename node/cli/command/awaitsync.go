package command

import (
	"context"
	"slices"
	"time"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/statusapi"
)

const syncPollEvery = 200 * time.Millisecond

// AwaitSync waits until every node is up and has the revision that was the latest when the wait
// began. Later changes do not extend the wait. call runs a request on any reachable node. If ctx
// ends first, the result is false, with the error of the last request.
func AwaitSync(ctx context.Context, call func(func(*client.Client) error) error) (synced bool, err error) {
	tick := time.NewTicker(syncPollEvery)
	defer tick.Stop()
	var revision int64
	for {
		err = call(func(c *client.Client) error {
			s, err := c.Call(ctx, statusapi.GetStatus, wire.None{})
			if err != nil {
				return err
			}
			if revision == 0 && s.LastChange != nil {
				revision = max(s.Revision, s.LastChange.Revision)
			}
			allUp := s.Nodes.Down+s.Nodes.Unknown == 0
			if synced = allUp && s.Level; synced || !allUp || revision == 0 {
				return nil
			}
			nodes, err := c.List(ctx, statusapi.ListNodes, wire.None{})
			synced = err == nil && !slices.ContainsFunc(nodes, func(n nodeapi.Node) bool { return n.Revision < revision })
			return err
		})
		if synced {
			return true, nil
		}
		select {
		case <-ctx.Done():
			return false, err
		case <-tick.C:
		}
	}
}
