package service

import (
	"context"
	"encoding/json"
	"net/http"
	"sync"

	"signalbox.internal/node/library/effect"
)

// maxParallel is how many calls may run in one parallel operation.
const maxParallel = 64

// parallelCall invokes a service, or runs an operation of an outgoing connection if Op is set.
type parallelCall struct {
	invokeArgs
	Op   string          `json:"op"`
	Args json.RawMessage `json:"args"`
}

type parallelResult struct {
	OK    bool            `json:"ok"`
	Value json.RawMessage `json:"value,omitempty"`
	Error *Error          `json:"error,omitempty"`
}

// CheckParallel returns an [*Error] unless these host operations may run concurrently within
// one call: at most 64, each of them "invoke" or an operation of an outgoing connection.
func CheckParallel(ops []string) error {
	if len(ops) > maxParallel {
		return Errorf(http.StatusInternalServerError, CodeTooLarge, "parallel has %d calls; at most %d are allowed", len(ops), maxParallel)
	}
	for _, op := range ops {
		if effect.Of(op).Is(effect.InCluster) && op != "invoke" {
			return Errorf(http.StatusInternalServerError, CodeArguments, "parallel cannot run %s; it accepts services and operations of outgoing connections", op)
		}
	}
	return nil
}

func opParallel(ctx context.Context, c *Call, args json.RawMessage) (any, error) {
	var a struct {
		Calls []parallelCall `json:"calls"`
	}
	if err := DecodeArgs("parallel", args, &a); err != nil {
		return nil, err
	}
	ops := make([]string, len(a.Calls))
	for i, call := range a.Calls {
		ops[i] = call.Op
	}
	if err := CheckParallel(ops); err != nil {
		return nil, err
	}
	results := make([]parallelResult, len(a.Calls))
	var wg sync.WaitGroup
	for i, call := range a.Calls {
		wg.Go(func() {
			out, err := call.run(ctx, c)
			if err != nil {
				e := *AsError(err)
				e.Cause = nil
				results[i] = parallelResult{Error: &e}
				return
			}
			results[i] = parallelResult{OK: true, Value: out}
		})
	}
	wg.Wait()
	return results, nil
}

func (p parallelCall) run(ctx context.Context, c *Call) ([]byte, error) {
	if p.Op != "" {
		return c.Host(ctx, p.Op, p.Args)
	}
	return c.Invoke(ctx, p.Service, p.Input)
}
