package topics

import (
	"context"

	"signalbox.internal/odb"
)

// WaitingInputs returns the service inputs of a subscription's oldest messages, without consuming
// them. It stops at about maxBytes of stored data, and omits delayed and damaged messages.
func (m *Manager) WaitingInputs(ctx context.Context, subscriptionID string, maxBytes int64) (inputs [][]byte, err error) {
	for q := (odb.QueueQuery{Queue: subscriptionID, Limit: batchRows, MaxBytes: maxBytes}); q.MaxBytes > 0; {
		messages, err := m.cfg.Store.ReadQueue(ctx, q)
		if err != nil || len(messages) == 0 {
			return inputs, err
		}
		for _, message := range messages {
			q.After, q.MaxBytes = message.Seq, q.MaxBytes-int64(len(message.Body))
			if _, body, err := decode(message.Body); err == nil {
				inputs = append(inputs, body)
			}
		}
	}
	return inputs, nil
}
