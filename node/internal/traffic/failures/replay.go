package failures

import (
	"context"
	"errors"

	"signalbox.internal/node/internal/storage/deadletter"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

var (
	onlyFailedBatch = message.Template{Code: "trial_only_batch", Text: "the service gets only the batch that failed, without the file's metadata and batch position"}
	fileMoved       = message.Template{
		Code: "trial_file_moved",
		Text: "the channel passes no content, and the file is now in the failed folder, so the service cannot read it at its original path",
	}
)

// Replay rebuilds the call of a message as a resend would, and passes it to run. It records nothing
// and leaves the message and its source unchanged. inputErr is set if the channel rejects the input.
// The warning says how the call differs from the original.
func (f *Manager) Replay(ctx context.Context, id string, run func(ctx context.Context, c *service.Call, inputErr error)) (warning *message.Notice, err error) {
	if id, err = f.log.ResolveMessageID(ctx, id); err != nil {
		return nil, err
	}
	if _, key, ok := messagelog.ParseLetterID(id); ok {
		return nil, replayError(id, f.replayDeadLetter(ctx, key, run))
	}
	e, err := f.log.LoadForTrial(ctx, id)
	if err != nil {
		return nil, replayError(id, err)
	}
	c := e.Call(trace.NewCID())
	if warning, err = f.cfg.Sender.completeLegacyCall(c, e); err != nil {
		return nil, replayError(id, err)
	}
	if spec, ok := f.cfg.Sender.channel(e); ok && spec.File.Batch > 0 {
		warning = onlyFailedBatch.New()
	} else if ok && spec.Transport == "file" && spec.Body == "none" {
		warning = fileMoved.New()
	}
	run(ctx, c, f.cfg.Sender.setCallInput(c, e, e.Input))
	return warning, nil
}

// replayError converts err, the reason why a message cannot be replayed, to an [odb.Conflict] error. If err is
// nil or already an [odb.Error], it is returned unchanged.
func replayError(id string, err error) error {
	if _, known := errors.AsType[*odb.Error](err); known || err == nil {
		return err
	}
	return odb.Errorf(odb.Conflict, "try message", id, "%v", err)
}

// replayDeadLetter rebuilds the call of a dead letter and passes it to run.
func (f *Manager) replayDeadLetter(ctx context.Context, key string, run func(context.Context, *service.Call, error)) error {
	d, message, err := f.cfg.DeadLetters.Get(ctx, key)
	if odb.KindOf(err) == odb.NotFound {
		return messagelog.ErrNoDeadLetter
	} else if err != nil {
		return err
	}
	if message.Origin != nil {
		message.Origin.Keys = nil // the code cannot read them
	}
	if err := f.log.CheckLetterForTrial(d.Channel, message); err != nil {
		return err
	}
	deliver, err := f.holderOfLetter(&deadletter.Claim{Letter: d}).redeliver(ctx, message) // a replay takes no lock
	if err != nil {
		return err
	}
	c := messagelog.LetterEntry(d).Call(trace.NewCID())
	c.Service = "" // the channel's current one
	return deliver(ctx, c, func(ctx context.Context, invalid error) ([]byte, error) {
		if d.Record != nil {
			c.Message.Meta = message.Meta // the record's state
		}
		run(ctx, c, invalid)
		return nil, nil
	})
}
