package todo

import (
	"context"

	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/odb"
)

// addPositionResets adds the SQL channels that have stopped because the positions in their table have restarted.
func (l *listing) addPositionResets(ctx context.Context) error {
	for _, channel := range odb.Each[*odb.ChannelSpec](l.Snapshot()) {
		if !channel.S.Enabled || channel.S.Transport != "sql" || channel.S.SQL.Mode != "position" {
			continue
		}
		reset, err := l.PositionReset(ctx, channel.Definition)
		if err != nil {
			return err
		}
		if reset == nil {
			continue
		}
		l.add(todoapi.TodoItem{
			Kind:     todoapi.KindPositionReset,
			Subject:  channel.Name,
			Count:    1,
			Since:    reset.Found,
			Action:   todoapi.ActionResume,
			Role:     odb.Operator,
			Position: &channelapi.PositionReset{ID: reset.ID, Table: reset.Table, Saved: reset.Saved, FellTo: reset.FellTo},
		}, "")
	}
	return nil
}
