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

// backdated returns the name of a file that the backup does not list, although a newer one was processed before it, or "".
func (d *doneFolder) backdated(s situation, backedUp []ledger.DeliveredInput) string {
	isIn := func(inputs []ledger.DeliveredInput, f file.Info) bool {
		return slices.ContainsFunc(inputs, func(in ledger.DeliveredInput) bool { return d.is(f, in) })
	}
	i := slices.IndexFunc(d.files, func(f file.Info) bool { return isIn(backedUp, f) })
	if i < 0 {
		return ""
	}
	last, dayBefore := d.files[i], backedUp[len(backedUp)-1].Started.Add(-24*time.Hour)
	followsGap := func(in ledger.DeliveredInput) bool { return in.Omitted > 0 && in.Started.After(dayBefore) }
	listsWholeDay := s.Since.Before(dayBefore) && !slices.ContainsFunc(backedUp, followsGap)
	for j, f := range d.files {
		followsBackup := j < i || listsWholeDay && file.ProcessedDay(f) == file.ProcessedDay(last)
		if followsBackup && f.Modified.Before(last.Modified) && !isIn(s.Inputs, f) {
			return f.Name
		}
	}
	return ""
}

// inputsOf completes a question's inputs with the files that the original cluster has processed after its backup.
func (d *doneFolder) inputsOf(ctx context.Context, q *Question) ([]ledger.DeliveredInput, error) {
	s, inputs := q.situation, q.plan.inputs
	if !q.plan.restored {
		return inputs, nil
	}
	backedUp := slices.DeleteFunc(slices.Clone(s.Inputs), func(in ledger.DeliveredInput) bool { return !s.predatesRestore(in) })
	if name := d.backdated(s, backedUp); name != "" {
		return nil, incomplete(q, "%s was processed after the backup but has an earlier modification time, so the order of the files is not known", name)
	}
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
		if s.isComplete() {
			break
		}
	}
	slices.Reverse(lost)
	switch {
	case len(lost) == 0 && len(inputs) == 0:
		return nil, nil
	case len(lost) > 0 && s.isComplete():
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
	switch failed, err := file.FailedAfter(ctx, d.system, d.channel.S, oldest, maxListedFiles); {
	case err != nil:
		return nil, odb.Errorf(odb.Unavailable, "list the failed files of channel", d.channel.Name, "%v", err)
	case failed != "":
		return nil, incomplete(q, "the file %s has failed or was discarded, and may have written newer values", failed)
	}
	return inputs, nil
}
