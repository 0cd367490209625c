package pipeline

import (
	"cmp"
	"net/http"

	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

const (
	defaultMemoryLimit = 32 << 20
	// batchFactor relates the limit of a batch to that of a record. A batch has each record before and after the steps,
	// and its results for all targets.
	batchFactor = 4
)

// MemoryLimit is the setting service_memory in bytes, as an extension of the host. Zero stands for its default. It
// bounds what a model can make of a record, as it bounds a script.
type MemoryLimit int

// Bytes returns the limit.
func (l MemoryLimit) Bytes() int { return cmp.Or(int(l), defaultMemoryLimit) }

// Record returns the budget for what one step or target computes from a record.
func (l MemoryLimit) Record() Budget {
	return Budget{left: l.Bytes(), limit: l.Bytes(), subject: "a record"}
}

// Batch returns the budget for the records of a batch and their results.
func (l MemoryLimit) Batch() Budget {
	return Budget{left: batchFactor * l.Bytes(), limit: l.Bytes(), subject: "a batch of records"}
}

// Budget counts bytes. Exceeding it fails the attempt.
type Budget struct {
	left, limit int
	subject     string
}

// Left returns the bytes that remain.
func (b *Budget) Left() int { return b.left }

// Spend counts bytes. Call it before allocating them.
func (b *Budget) Spend(bytes int) error {
	if b.left -= bytes; b.left < 0 {
		return b.exceeded()
	}
	return nil
}

// Add counts the [value.Size] of a value.
func (b *Budget) Add(v any) error { return b.Spend(value.Size(v, b.left)) }

// AddAll is like [Budget.Add] for a list.
func (b *Budget) AddAll(values []any) error {
	for _, v := range values {
		if err := b.Add(v); err != nil {
			return err
		}
	}
	return nil
}

// Restore returns to an earlier result of [Budget.Left], because what was counted since then is no longer in use.
func (b *Budget) Restore(left int) { b.left = left }

func (b *Budget) exceeded() error {
	return service.Errorf(http.StatusInternalServerError, service.CodeMemory,
		"%s exceeded its memory limit while it was mapped (service_memory is %d MiB); compute smaller values, or raise that setting",
		b.subject, b.limit>>20)
}

// Interrupted returns the error of the call's context. Work that can be long without an effect calls it regularly.
func (c *Call) Interrupted() error {
	if c.Context == nil {
		return nil
	}
	return c.Context.Err()
}
