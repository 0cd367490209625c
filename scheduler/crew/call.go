package crew

import (
	"context"
	"errors"
	"strings"
	"time"
	"unicode/utf8"

	"signalbox.internal/odb"
)

// Why an order is not begun, or a call is ended.
var (
	errCanceled    = errors.New("the run was canceled")
	errInterrupted = errors.New("the node stopped before the run finished")
	errStops       = errors.New("the node is shutting down")
	errLate        = errors.New("the request to start the run arrived too late")
	errHeld        = errors.New("the node is still running an earlier attempt")
	errFull        = errors.New("the node is at its limit of concurrent runs")
)

// do calls the service of a task and keeps the report.
func (w *Worker) do(ctx context.Context, t *task, ordered time.Time) {
	defer t.cancel(nil)
	if t.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, t.Timeout)
		defer cancel()
	}
	began := time.Now()
	out := w.call(ctx, t.Order)
	if ctx.Err() != nil && out.State != odb.RunDone && !out.Refused {
		out.State, out.Reason = endedBy(ctx)
	}
	w.keep(t, Report{
		Attempt: t.Attempt, State: out.State, Reason: plain(out.Reason), Waited: began.Sub(ordered), Took: time.Since(began),
		Version: out.Version, Size: int64(len(out.Output)), Output: tail(out.Output), Refused: out.Refused,
	})
}

// call returns when the call has ended, or soon after it should have.
func (w *Worker) call(ctx context.Context, o Order) Outcome {
	done := make(chan Outcome, 1)
	go func() { done <- w.cfg.Do(ctx, o) }()
	select {
	case out := <-done:
		return out
	case <-ctx.Done():
	}
	patience := time.NewTimer(unheeding)
	defer patience.Stop()
	select {
	case out := <-done:
		return out
	case <-patience.C:
		return Outcome{State: odb.RunFailed}
	}
}

// endedBy tells what becomes of a call whose context has ended.
func endedBy(ctx context.Context) (odb.RunState, string) {
	switch cause := context.Cause(ctx); {
	case errors.Is(cause, context.DeadlineExceeded):
		return odb.RunTimedOut, "the run exceeded its timeout"
	case errors.Is(cause, errCanceled):
		return odb.RunFailed, errCanceled.Error()
	default: // nobody knows how far it came
		return odb.RunUnknown, errInterrupted.Error()
	}
}

// tail returns the end of an output as text that every database takes.
func tail(output []byte) string {
	end := output[max(0, len(output)-odb.MaxRunOutput):]
	if len(end) < len(output) {
		for len(end) > 0 && !utf8.RuneStart(end[0]) {
			end = end[1:]
		}
	}
	text := plain(string(end))
	for len(text) > odb.MaxRunOutput { // what is no text took more room as text
		_, first := utf8.DecodeRuneInString(text)
		text = text[first:]
	}
	return text
}

// plain replaces what is no text, or ends one in some databases.
func plain(text string) string {
	return strings.ReplaceAll(strings.ToValidUTF8(text, "\uFFFD"), "\x00", "\uFFFD")
}

// keep has the report told until a leader has it in the ledger.
func (w *Worker) keep(t *task, r Report) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.inHand, t.Run)
	w.payloads -= int64(len(t.Payload))
	w.last++
	w.ended = append(w.ended, told{r, w.last})
	w.tell()
}
