package consumer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/odb"
)

const reasonPositionReset = "the table's positions have restarted, so new rows would be skipped; signalbox todo shows how to resume"

// PositionReset returns the question for which a channel has stopped, or nil if there is none or it is decided.
// It works on any node, and requires [Config.Cursors].
func (m *Manager) PositionReset(ctx context.Context, channel odb.Definition) (*connector.PositionReset, error) {
	entry, err := m.cursorOf(channel).Get(ctx, connector.PositionResetKey)
	if err != nil {
		return nil, fmt.Errorf("read the position of channel %s: %w", channel.Name, err)
	}
	return undecidedReset(entry)
}

// DecidePositionReset stores the decision on the question with this ID, which the channel's consumer then applies.
// The error is [ErrResetNotOpen] if that question is not open.
func (m *Manager) DecidePositionReset(ctx context.Context, channel odb.Definition, id, decision string) error {
	return m.cursorOf(channel).Update(ctx, connector.PositionResetKey, func(entry []byte) ([]byte, error) {
		question, err := undecidedReset(entry)
		if err != nil {
			return nil, err
		}
		if question == nil || question.ID != id {
			return nil, ErrResetNotOpen
		}
		question.Decision = decision
		return json.Marshal(question)
	})
}

// ErrResetNotOpen is the error of a decision on a question that does not exist or is decided. It is not an
// [odb.Conflict], which a cursor's update would retry.
var ErrResetNotOpen = errors.New("the question is not open")

func undecidedReset(entry []byte) (*connector.PositionReset, error) {
	if entry == nil {
		return nil, nil
	}
	var question connector.PositionReset
	if err := json.Unmarshal(entry, &question); err != nil {
		return nil, fmt.Errorf("read the question about a channel's position: %w", err)
	}
	if question.Decision != "" {
		return nil, nil
	}
	return &question, nil
}

// pauseForResetLocked reports that the source waits for a decision. The caller holds cr.mu.
func (cr *channelRunner) pauseForResetLocked() {
	cr.setStateLocked(channelapi.ChannelPaused, reasonPositionReset, reasonPositionReset)
	cr.cause = base.NewCause(base.CausePositionReset)
}
