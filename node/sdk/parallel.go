package sdk

import (
	"fmt"
	"net/http"
	"runtime/debug"
	"sync"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/service"
)

// ParallelCall is a call that [Ctx.Parallel] can run. Every [*Pending] is one.
type ParallelCall interface {
	operation() string
	run(c *Ctx)
}

// Pending is a call that has not been made yet. After [Ctx.Parallel] returns, it holds the outcome.
type Pending[T any] struct {
	Value T
	Err   error

	op   string
	call func(c *Ctx) (T, error)
}

func (p *Pending[T]) operation() string { return p.op }

func (p *Pending[T]) run(c *Ctx) { p.Value, p.Err = p.call(c) }

// PendingInvoke prepares [InvokeAs] for [Ctx.Parallel].
func PendingInvoke[O any](name string, input any) *Pending[*O] {
	return &Pending[*O]{op: "invoke", call: func(c *Ctx) (*O, error) { return InvokeAs[O](c, name, input) }}
}

// PendingHTTP prepares [Ctx.HTTPDo] for [Ctx.Parallel].
func PendingHTTP(connection string, r HTTPRequest) *Pending[*HTTPAnswer] {
	return &Pending[*HTTPAnswer]{op: "http.request", call: func(c *Ctx) (*HTTPAnswer, error) { return c.HTTPDo(connection, r) }}
}

// PendingSQLQuery prepares [Ctx.SQLQuery] for [Ctx.Parallel].
func PendingSQLQuery(connection, sql string, params map[string]any) *Pending[[]Row] {
	return &Pending[[]Row]{op: "sql.query", call: func(c *Ctx) ([]Row, error) { return c.SQLQuery(connection, sql, params) }}
}

// PendingSQLExec prepares [Ctx.SQLExec] for [Ctx.Parallel].
func PendingSQLExec(connection, sql string, params map[string]any) *Pending[int64] {
	return &Pending[int64]{op: "sql.exec", call: func(c *Ctx) (int64, error) { return c.SQLExec(connection, sql, params) }}
}

// PendingOperation prepares any operation of an outgoing connection for [Ctx.Parallel]; see [Ctx.Host].
func PendingOperation[O any](op string, args any) *Pending[O] {
	return &Pending[O]{op: op, call: func(c *Ctx) (out O, err error) {
		err = c.Host(op, args, &out)
		return out, err
	}}
}

// Parallel runs up to 64 distinct calls concurrently, within this call's deadline, and waits for
// all of them. A failed call does not stop the others; its error is in its [Pending]. Parallel
// returns an error only if the list is invalid, or if encoding or decoding a value panics.
func (c *Ctx) Parallel(calls ...ParallelCall) error {
	ops := make([]string, len(calls))
	for i, call := range calls {
		ops[i] = call.operation()
	}
	if err := service.CheckParallel(ops); err != nil {
		return err
	}
	panics := make(chan error, len(calls))
	var wg sync.WaitGroup
	for _, call := range calls {
		wg.Go(func() {
			defer func() {
				if p := recover(); p != nil {
					panics <- &Error{
						Code: service.CodeInternal, Status: http.StatusInternalServerError, Message: base.TextServiceFailed,
						Stack: string(debug.Stack()), Cause: fmt.Errorf("panic: %v", p),
					}
				}
			}()
			call.run(c)
		})
	}
	wg.Wait()
	if len(panics) > 0 {
		return <-panics
	}
	return nil
}
