// Package background runs an integration's sql.execMany while its script reads and maps the next batch.
package background

import (
	"context"
	"encoding/json"
	"net/http"
	"sync"

	"signalbox.internal/node/service"
)

// maxArgs limits the rows of a statement, in bytes. The script's memory must hold them together with the next batch.
const maxArgs = 2 << 20

// write is a statement whose result the script has yet to collect.
type write struct {
	cancel context.CancelFunc
	done   chan struct{}
	result []byte // valid once done is closed, like err
	err    error
}

type writes struct {
	mu     sync.Mutex
	byCall map[*service.Call]*write // nil between two statements
}

// Operations returns two operations for [service.NewHost]. integration.startWrite accepts the arguments of
// sql.execMany, and returns whether it has started the statement. integration.awaitWrite returns its result or error.
// A call has one statement at a time, which is canceled when the call ends.
func Operations() map[string]service.Operation {
	w := &writes{byCall: map[*service.Call]*write{}}
	return map[string]service.Operation{"integration.startWrite": w.start, "integration.awaitWrite": w.await}
}

func (w *writes) start(ctx context.Context, c *service.Call, args json.RawMessage) (any, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	running, known := w.byCall[c]
	if running != nil || len(args) > maxArgs {
		return false, nil
	}
	if !known {
		c.AtEnd(func() { w.end(c) })
	}
	ctx, cancel := context.WithCancel(ctx)
	started := &write{cancel: cancel, done: make(chan struct{})}
	w.byCall[c] = started
	go func() {
		defer close(started.done)
		defer cancel()
		started.result, started.err = c.Host(ctx, "sql.execMany", args)
	}()
	return true, nil
}

func (w *writes) await(_ context.Context, c *service.Call, _ json.RawMessage) (any, error) {
	w.mu.Lock()
	running := w.byCall[c]
	if running != nil {
		w.byCall[c] = nil
	}
	w.mu.Unlock()
	if running == nil {
		return nil, service.Errorf(http.StatusInternalServerError, service.CodeArguments, "integration.awaitWrite: no statement is running")
	}
	<-running.done // it has the call's deadline
	return json.RawMessage(running.result), running.err
}

// end cancels the statement of a call, and waits for it.
func (w *writes) end(c *service.Call) {
	w.mu.Lock()
	running := w.byCall[c]
	delete(w.byCall, c)
	w.mu.Unlock()
	if running != nil {
		running.cancel()
		<-running.done
	}
}
