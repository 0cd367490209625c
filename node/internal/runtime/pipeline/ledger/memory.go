package ledger

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"signalbox.internal/node/internal/payload/recordops"
	"signalbox.internal/node/internal/runtime/pipeline/memory"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

// Memory returns the store of the keys that integrations remember between runs.
func (l *Ledger) Memory() *memory.Store { return l.memory }

// adoptMemories gives the memories of an earlier release their basis once the upgrade is complete.
func (l *Ledger) adoptMemories(ctx context.Context) {
	for backoff.Sleep(ctx, time.Second) {
		if err := l.memory.Adopt(ctx); err != nil {
			l.cfg.Log.DebugContext(ctx, "cannot adopt the remembered keys; will retry", "error", err)
		}
	}
}

// latest returns the newest configuration, even while it is partly active.
func (l *Ledger) latest() *odb.Snapshot {
	if next := l.applying.Load(); next != nil {
		return next
	}
	return l.cfg.Snapshot()
}

// memoryOperation returns an operation that works on the memory of the call's attempt. The SDK's changed.ts documents
// the arguments.
func memoryOperation[A any](l *Ledger, do func(context.Context, *attempt, A) (any, error)) service.Operation {
	return func(ctx context.Context, c *service.Call, args json.RawMessage) (any, error) {
		var in A
		if err := service.DecodeArgs("integration", args, &in); err != nil {
			return nil, err
		}
		a, err := l.attemptOf(c)
		if err != nil {
			return nil, err
		}
		if err := l.beginMemory(ctx, a); err != nil {
			return nil, err
		}
		out, err := do(ctx, a, in)
		if err != nil {
			return nil, service.Errorf(http.StatusServiceUnavailable, service.CodeBusy, "cannot read or store the keys that the integration remembers: %v", err)
		}
		return out, nil
	}
}

func (l *Ledger) beginMemory(ctx context.Context, a *attempt) error {
	if a.memory != nil {
		return nil
	}
	definition, exists := l.latest().Get("service", a.call.Service)
	if !exists {
		return service.Errorf(http.StatusServiceUnavailable, service.CodeCanceled, "the run has stopped, because its service was deleted or renamed")
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	// The ID alone returns when a message is submitted again after its progress has expired.
	a.memory = l.memory.Begin(definition, fmt.Sprint(a.ID, a.Started.UnixNano()))
	a.memory.Repeat, a.memory.Version = a.control.Repeat, a.call.Version()
	a.memory.Forced = a.control.Resend != nil && !a.control.Resend.SkipOutdated
	a.call.AtEnd(func() { _ = a.memory.Close(ctx) }) // unconfirmed keys count as changed
	return nil
}

type compareArgs struct {
	Digests     []byte       `json:"digests"`
	ForgetAfter odb.Duration `json:"forgetAfter"`
	Postpone    bool         `json:"postpone"` // integration.storeClaims follows
	Fields      string       `json:"fields"`
	Former      [][]byte     `json:"former"`   // like Digests, for each of the former fields
	FormerOf    []int        `json:"formerOf"` // the indexes of the records in each
}

func (in compareArgs) records() (records []memory.Record) {
	for key, values := range recordops.Digests(in.Digests) {
		records = append(records, memory.Record{Key: key, Values: values})
	}
	for _, digests := range in.Former {
		owners := in.FormerOf
		for _, values := range recordops.Digests(digests) {
			if len(owners) == 0 || owners[0] < 0 || owners[0] >= len(records) {
				break
			}
			r := &records[owners[0]]
			r.Former, owners = append(r.Former, values), owners[1:]
		}
	}
	return records
}

func (l *Ledger) compare(ctx context.Context, a *attempt, in compareArgs) (any, error) {
	if l.cfg.ODBDown() {
		return nil, errODBDown
	}
	if in.ForgetAfter > 0 && a.compared == 0 {
		a.mu.Lock()
		a.memory.ForgetBefore(a.Started.Add(-in.ForgetAfter.Std())) // the same in each attempt of the run
		a.mu.Unlock()
	}
	records := in.records()
	a.memory.Fields = in.Fields
	out, err := a.memory.Compare(ctx, records)
	if len(out.Former) > 0 {
		return out, err
	}
	if err == nil && len(out.Passed) > 0 && !in.Postpone {
		err = a.memory.StoreClaims(ctx)
	}
	a.compared += len(records)
	a.mu.Lock()
	defer a.mu.Unlock()
	if err == nil && len(out.Passed) > 0 && a.compared > 1 && !a.stored {
		err = l.save(ctx, a.progress) // so that the next attempt is recognized as the same run
	}
	return out, err
}

func storeClaims(ctx context.Context, a *attempt, _ struct{}) (any, error) {
	return nil, a.memory.StoreClaims(ctx)
}

type rememberArgs struct {
	Undelivered []int `json:"undelivered"`
	Resumed     []int `json:"resumed"`
	Confirm     bool  `json:"confirm"`
	End         bool  `json:"end"`
	Mirrored    bool  `json:"mirrored"`
}

func remember(ctx context.Context, a *attempt, in rememberArgs) (any, error) {
	a.memory.Withhold(in.Undelivered, in.Resumed)
	if in.Confirm {
		a.memory.Confirm()
	}
	if in.Mirrored {
		if err := a.memory.ForgetRows(ctx); err != nil {
			return nil, err
		}
	}
	if in.End {
		return nil, a.memory.Close(ctx)
	}
	return nil, nil
}

func forgetKeys(ctx context.Context, a *attempt, in compareArgs) (any, error) {
	var keys []uint64
	for key := range recordops.Digests(in.Digests) {
		keys = append(keys, key)
	}
	return nil, a.memory.Forget(ctx, keys)
}

type noteRowsArgs struct {
	Digests []byte `json:"digests"`
	Written int    `json:"written"` // the number of the first ones
}

func noteRows(ctx context.Context, a *attempt, in noteRowsArgs) (any, error) {
	var written, unchanged []memory.RowUse
	for row, key := range recordops.Digests(in.Digests) {
		if len(written) < in.Written {
			written = append(written, memory.RowUse{Row: row, Key: key})
		} else {
			unchanged = append(unchanged, memory.RowUse{Row: row, Key: key})
		}
	}
	return a.memory.NoteRows(ctx, written, unchanged)
}

func forgetAbsent(ctx context.Context, a *attempt, _ struct{}) (any, error) {
	return nil, a.memory.ForgetAbsent(ctx)
}
