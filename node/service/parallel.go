package service

import (
	"context"
	"encoding/json"
	"net/http"
	"sync"
)

// maxParallel is how many invokes one parallel operation may ask for.
const maxParallel = 64

type parallelResult struct {
	OK    bool            `json:"ok"`
	Value json.RawMessage `json:"value,omitempty"`
	Error *Error          `json:"error,omitempty"`
}

func opParallel(ctx context.Context, c *Call, args json.RawMessage) (any, error) {
	var a struct {
		Calls []invokeArgs `json:"calls"`
	}
	if err := DecodeArgs("parallel", args, &a); err != nil {
		return nil, err
	}
	if len(a.Calls) > maxParallel {
		return nil, Errorf(http.StatusInternalServerError, CodeTooLarge, "parallel has %d calls; at most %d are allowed", len(a.Calls), maxParallel)
	}
	results := make([]parallelResult, len(a.Calls))
	var wg sync.WaitGroup
	for i, call := range a.Calls {
		wg.Go(func() {
			out, err := c.Invoke(ctx, call.Service, call.Input)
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
