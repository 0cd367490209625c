package python

import (
	"context"
	"encoding/json"
	"log/slog"
	"strconv"
	"strings"
	"sync"

	"signalbox.internal/node/service"
)

// running is a call or command in a worker. Threads that its code has started send their
// operations over side links, on which the head of a frame names the call.
type running struct {
	id     string
	ctx    context.Context
	run    host
	causes causes
	side   sync.WaitGroup // the operations that arrived on side links
}

// begin makes a call available to side links.
func (w *worker) begin(ctx context.Context, run host) *running {
	w.callsMu.Lock()
	defer w.callsMu.Unlock()
	w.lastCall++
	call := &running{id: strconv.FormatUint(w.lastCall, 36), ctx: ctx, run: run}
	w.calls[call.id] = call
	return call
}

// end rejects further operations of a call and waits for those that have started.
func (w *worker) end(call *running) {
	w.callsMu.Lock()
	delete(w.calls, call.id)
	w.callsMu.Unlock()
	call.side.Wait()
}

// join returns a call and adds an operation to it, or returns nil if the call has ended.
func (w *worker) join(id string) *running {
	w.callsMu.Lock()
	defer w.callsMu.Unlock()
	call := w.calls[id]
	if call != nil {
		call.side.Add(1)
	}
	return call
}

// serveSide runs the operations of a side link, one at a time, until the link closes.
func (t *thread) serveSide() {
	defer t.close()
	life := t.worker.life
	for {
		f, err := t.read(life)
		if err != nil || f.kind != kindOperation {
			return
		}
		reply := t.operateAside(f)
		if t.unwind(life, 0) != nil {
			return
		}
		t.waiting = false
		if t.write(life, reply) != nil {
			return
		}
	}
}

// operateAside returns the reply to a frame whose head has the call ID, service, cid, thread ID
// and operation, separated by NUL.
func (t *thread) operateAside(f frame) frame {
	head := strings.SplitN(f.head, "\x00", 5)
	if len(head) < 5 {
		return new(causes).reply(nil, service.Errorf(0, service.CodeArguments, "the operation names no call"))
	}
	name, cid, op := head[1], head[2], head[4]
	t.id = head[3]
	if call := t.worker.join(head[0]); call != nil {
		defer call.side.Done()
		return call.causes.reply(call.run(call.ctx, t, op, f.body))
	}
	if op == "log" {
		t.worker.logLate(name, cid, f.body)
		return frame{kind: kindResult, body: []byte("null")}
	}
	return new(causes).reply(nil, service.Errorf(499, service.CodeCanceled, "%s is not available because the call has ended", op))
}

// logLate logs a line from a thread that has outlived its call.
func (w *worker) logLate(name, cid string, body []byte) {
	var line struct {
		Level   slog.Level
		Message string
		Fields  json.RawMessage
	}
	if json.Unmarshal(body, &line) != nil {
		line.Message = string(body)
	}
	w.output.log.Log(w.life, line.Level, "Python service logged after its call ended",
		"service", name, "cid", cid, "message", line.Message, "fields", string(line.Fields))
}
