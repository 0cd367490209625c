package failures

import (
	"context"
	"time"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

var stillProcessing = message.Template{Code: "resend_processing", Text: "the file is still being processed"}

// batchResendWait is how long a resend request waits for the result if the message is a file that is processed
// in batches. After that, the resend continues in the background.
const batchResendWait = 10 * time.Second

// isBatched reports whether the channel of t processes files in batches.
func (f *Manager) isBatched(t *messagelog.Entry) bool {
	for _, channel := range odb.Each[*odb.ChannelSpec](f.cfg.Sender.Snapshot()) {
		if channel.Name == t.Channel {
			return channel.S.File.Batch > 0
		}
	}
	return false
}

// isLongStream reports whether t is a file that is passed as a blob to a call that may outlast a request.
func (f *Manager) isLongStream(t *messagelog.Entry) bool {
	spec, ok := f.cfg.Sender.channel(t)
	return ok && spec.Transport == messagelog.TransportFile && spec.Body == payload.Blob && spec.Timeout.Std() > maxBulkDuration
}

// resendInBackground calls run in a goroutine, for a file whose processing may outlast
// the request, and waits up to [batchResendWait] for the result. The resend stops at the latest when
// its channel stops. unlock is called when the resend has finished.
func resendInBackground(ctx context.Context, run func(context.Context, *messageapi.Resent) error, out *messageapi.Resent, unlock func()) error {
	result, finished := *out, make(chan error, 1)
	go func() {
		err := run(context.WithoutCancel(ctx), &result)
		unlock()
		finished <- err
	}()
	timer := time.NewTimer(batchResendWait)
	defer timer.Stop()
	select {
	case err := <-finished:
		*out = result
		return err
	case <-timer.C:
	case <-ctx.Done():
	}
	out.Outcome = messageapi.OutcomeProcessing
	out.SetWarnings(message.List{*stillProcessing.New().Extended("; signalbox status shows its progress, and signalbox messages its outcome")})
	return nil
}
