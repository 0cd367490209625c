package topics

import (
	"context"

	"signalbox.internal/odb"
)

const moveBatchSize = 1000

// Move appends an orphaned backlog to the queue of the named channel. It returns the number of messages
// moved, even with an error. Each message is always in exactly one of the two queues, so an interrupted move
// can be repeated.
func (m *Manager) Move(ctx context.Context, subscriptionID, channel string) (moved int64, err error) {
	if err := m.awaitLatestConfig(ctx); err != nil {
		return 0, err
	}
	list, err := m.cfg.Store.QueueStates(ctx)
	if err != nil {
		return 0, err
	}
	state, ok := m.routes.Load().statesOf(list)[subscriptionID]
	if !ok {
		return 0, odb.Errorf(odb.NotFound, opMove, subscriptionID, "no backlog has this ID; run signalbox topics to list them")
	}
	defer signal(m.repoll)
	for total := state.Messages + state.Delayed; ; {
		to, err := m.routes.Load().moveTarget(subscriptionID, channel) // either channel can change during a long move
		if err != nil || moved >= total {
			return moved, err
		}
		n, err := m.cfg.Store.MoveQueue(ctx, subscriptionID, to, moveBatchSize)
		moved += int64(n)
		if err != nil || n == 0 {
			return moved, err
		}
	}
}

// opMove is the operation name in the errors of [Manager.Move].
const opMove = "move backlog"

// moveTarget returns the queue of the named channel if the backlog may be moved to it.
func (r *routingTable) moveTarget(backlogID, channelName string) (string, error) {
	if c, exists := r.channels[backlogID]; exists && c.S.Queued() {
		return "", odb.Errorf(odb.Conflict, opMove, backlogID, "the backlog belongs to the channel %s; only an orphaned backlog can be moved", c.Name)
	}
	if q := r.clients.queues[backlogID]; q != nil {
		return "", odb.Errorf(odb.Conflict, opMove, backlogID, "the backlog belongs to the pub/sub client %s; only an orphaned backlog can be moved", q.client.Name)
	}
	for queue, c := range r.channels {
		if c.Name != channelName {
			continue
		}
		if !c.S.Queued() {
			return "", odb.Errorf(odb.Invalid, opMove, backlogID, "the channel %s does not consume stored messages; choose one with transport=topic or async=true", channelName)
		}
		return queue, nil
	}
	return "", odb.Errorf(odb.NotFound, opMove, backlogID, "the channel %q does not exist; run signalbox topics to list the subscriptions", channelName)
}
