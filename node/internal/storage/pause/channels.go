package pause

import (
	"context"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

type controls = map[string]odb.ChannelControl

var controlsRecord = smallstate.Record[controls]{Cursor: smallstate.ChannelControls, Key: entryKey, Title: "which channels are paused"}

// ReadControls returns the controls of channels, by ID.
func (s Store) ReadControls(ctx context.Context) (map[string]odb.ChannelControl, error) {
	stored, err := controlsRecord.Load(ctx, s.Cursors)
	if err != nil {
		return nil, err
	}
	return orEmpty(stored), nil
}

// ChangeControls edits the controls atomically. Nodes apply them within a second.
func (s Store) ChangeControls(ctx context.Context, edit func(map[string]odb.ChannelControl)) error {
	return controlsRecord.Update(ctx, s.Cursors, s.lock(), func(all controls) controls {
		all = orEmpty(all)
		edit(all)
		return all
	})
}

func orEmpty(all controls) controls {
	if all == nil {
		return controls{}
	}
	return all
}
