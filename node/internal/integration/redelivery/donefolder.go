package redelivery

import (
	"context"
	"errors"
	"slices"

	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/node/internal/runtime/pipeline/ledger"
	"signalbox.internal/odb"
)

const maxListedFiles = 10_000

var errNotDiscarded = errors.New("its run has not completed, and the discarded folder does not have it")

// doneFolder has the processed and the discarded files of a channel.
type doneFolder struct {
	channel odb.Named[*odb.ChannelSpec]
	system  file.System
	release func()

	done, discarded []file.Info // newest first
}

func (m Manager) openDoneFolder(ctx context.Context, channel odb.Named[*odb.ChannelSpec], inputs []ledger.DeliveredInput) (*doneFolder, error) {
	system, release, err := m.Files(channel.S.Connection)
	if err != nil {
		return nil, err
	}
	d := &doneFolder{channel: channel, system: system, release: release}
	d.done, err = file.Processed(ctx, system, channel.S, maxListedFiles)
	if err == nil && slices.ContainsFunc(inputs, isUnfinished) {
		d.discarded, err = file.Discarded(ctx, system, channel.S, maxListedFiles)
	}
	if err != nil {
		release()
		return nil, odb.Errorf(odb.Unavailable, "list the processed files of channel", channel.Name, "%v", err)
	}
	return d, nil
}

func (d *doneFolder) replay(ctx context.Context, replayer Replayer, in ledger.DeliveredInput, r resumable.Replay) error {
	files, errAbsent := d.done, errors.New("the done folder does not have it")
	if !in.Done {
		files, errAbsent = d.discarded, errNotDiscarded
	}
	i := slices.IndexFunc(files, func(f file.Info) bool { return file.ProcessedID(d.channel.S, f) == in.Message })
	if i < 0 {
		return errAbsent
	}
	delivery, err := file.Replay(ctx, d.system, d.channel.S, files[i])
	if err != nil {
		return err
	}
	return replayer.ReplayFile(ctx, d.channel.ID, delivery, r)
}
