package redelivery

import (
	"context"
	"errors"
	"slices"
	"time"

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

func (d *doneFolder) is(f file.Info, in ledger.DeliveredInput) bool {
	return file.ProcessedID(d.channel.S, f) == in.Message
}

func (d *doneFolder) replay(ctx context.Context, replayer Replayer, in ledger.DeliveredInput, r resumable.Replay) error {
	i := slices.IndexFunc(d.files, func(f file.Info) bool { return d.is(f, in) })
	if i < 0 {
		return errors.New("the done folder does not have it")
	}
	delivery, err := file.Replay(ctx, d.system, d.channel.S, d.files[i])
	if err != nil {
		return err
	}
	return replayer.ReplayFile(ctx, d.channel.ID, delivery, r)
}

// inputsOf completes a question's inputs with the files that the original cluster has processed after its backup.
func (d *doneFolder) inputsOf(ctx context.Context, q *Question) ([]ledger.DeliveredInput, error) {
	s, inputs := q.situation, q.plan.inputs
	if !q.plan.restored {
		return inputs, nil
	}
	backedUp := slices.DeleteFunc(slices.Clone(s.Inputs), func(in ledger.DeliveredInput) bool { return !s.predatesRestore(in) })
	var lost []ledger.DeliveredInput
	var oldest time.Time
	for _, f := range d.files {
		isListed := func(in ledger.DeliveredInput) bool { return in.Done && d.is(f, in) }
		if slices.ContainsFunc(backedUp, isListed) {
			oldest = f.Modified
			break
		}
		if slices.ContainsFunc(s.Inputs, isListed) {
			continue
		}
		id, age := file.ProcessedID(d.channel.S, f), s.restoredAt.UnixMicro()-int64(len(lost))-1
		lost = append(lost, ledger.DeliveredInput{Run: id, File: f.Name, Message: id, Age: age, Started: f.Modified.UTC(), Done: true})
		oldest = f.Modified
		if s.keyed.Mirrors {
			break
		}
	}
	slices.Reverse(lost)
	switch {
	case len(lost) == 0 && len(inputs) == 0:
		return nil, nil
	case len(lost) > 0 && s.keyed.Mirrors:
		inputs = lost
	default:
		after := slices.IndexFunc(inputs, func(in ledger.DeliveredInput) bool { return !s.predatesRestore(in) })
		if after < 0 {
			after = len(inputs)
		}
		inputs = slices.Concat(inputs[:after], lost, inputs[after:])
	}
	inputs = slices.DeleteFunc(slices.Clone(inputs), func(in ledger.DeliveredInput) bool { // it was completed after the backup
		return !in.Done && slices.ContainsFunc(lost, func(other ledger.DeliveredInput) bool { return other.Message == in.Message })
	})
	switch failed, err := file.FailedAfter(ctx, d.system, oldest); {
	case err != nil:
		return nil, odb.Errorf(odb.Unavailable, "list the failed files of channel", d.channel.Name, "%v", err)
	case failed != "":
		return nil, incomplete(q, "the failed file %s may have written newer values, so resend or discard it first", failed)
	}
	return inputs, nil
}
