package redelivery

import (
	"context"
	"errors"
	"slices"

	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/node/internal/runtime/ledger"
	"signalbox.internal/odb"
)

const maxListedFiles = 10_000

// doneFolder has the processed files of a channel.
type doneFolder struct {
	channel odb.Named[*odb.ChannelSpec]
	system  file.System
	release func()
	files   []file.Info // newest first
}

func (m Manager) openDoneFolder(ctx context.Context, channel odb.Named[*odb.ChannelSpec]) (*doneFolder, error) {
	system, release, err := m.Files(channel.S.Connection)
	if err != nil {
		return nil, err
	}
	files, err := file.Processed(ctx, system, channel.S, maxListedFiles)
	if err != nil {
		release()
		return nil, odb.Errorf(odb.Unavailable, "list the processed files of channel", channel.Name, "%v", err)
	}
	return &doneFolder{channel, system, release, files}, nil
}

func (d *doneFolder) replay(ctx context.Context, replayer Replayer, in ledger.DeliveredInput, r resumable.Replay) error {
	i := slices.IndexFunc(d.files, func(f file.Info) bool { return file.ProcessedID(d.channel.S, f) == in.Message })
	if i < 0 {
		return errors.New("the done folder does not have it")
	}
	delivery, err := file.Replay(ctx, d.system, d.channel.S, d.files[i])
	if err != nil {
		return err
	}
	return replayer.ReplayFile(ctx, d.channel.ID, delivery, r)
}
