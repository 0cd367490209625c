package channel

import (
	"context"
	"io"
	"net/http"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/platform/problem"
)

const (
	maxMemoryWait = 5 * time.Second // how long a request waits for a reservation
	// slowBodyThreshold is the transfer time after which a request body counts against the memory budget for
	// slow uploads.
	slowBodyThreshold = 2 * time.Second
	// minSlowBodySize is the size below which a request body is exempt from the memory budget for slow uploads.
	minSlowBodySize = 64 << 10
	// maxUnreservedSize is the size up to which a body is read without reserving memory.
	maxUnreservedSize = 8 << 10
	// maxUnreservedEstimate is the estimated memory use up to which a body is decoded without reserving memory.
	maxUnreservedEstimate = 256 << 10

	// plainMemoryFactor is the estimated bytes of memory that a request needs per byte of its body. It covers the
	// body, the service's input and the response.
	plainMemoryFactor = 4
	// treeMemoryFactor replaces plainMemoryFactor for bodies that are parsed into trees, such as XML.
	treeMemoryFactor = 12
)

// bodyMemory is the memory budget that all request bodies in flight share.
type bodyMemory struct {
	size int64               // bytes
	all  *semaphore.Weighted // the whole budget; first come, first served
	slow *semaphore.Weighted // the share that slow bodies may hold
}

// newBodyMemory returns a memory budget of size bytes. If size is not positive, it returns nil,
// which means no limit.
func newBodyMemory(size int64) *bodyMemory {
	if size <= 0 {
		return nil
	}
	return &bodyMemory{size: size, all: semaphore.NewWeighted(size), slow: semaphore.NewWeighted(size / 4 * 3)}
}

// maxBodySize returns the size of the largest request body that fits the budget on an idle node, or
// 0 if there is no limit.
func (b *bodyMemory) maxBodySize() int64 {
	if b == nil {
		return 0
	}
	return b.size / 2
}

// reserveBodyMemory reserves memory for a request body of size bytes in the given payload format,
// waiting up to maxMemoryWait. The memory is released after the response.
func (x *exchange) reserveBodyMemory(ctx context.Context, size int64, format string) *problem.Doc {
	b := x.m.bodies
	if b == nil || size <= maxUnreservedSize {
		return nil
	}
	factor := int64(treeMemoryFactor)
	if format == payload.Auto || payload.FormatOf(format).Plain() {
		factor = plainMemoryFactor
	}
	return x.reserveMemory(ctx, size*factor)
}

// reserveDecodeMemory raises the request's memory reservation to the amount needed to decode body.
func (x *exchange) reserveDecodeMemory(body []byte, m payload.Media) *problem.Doc {
	if x.m.bodies == nil {
		return nil
	}
	if p := x.reserveMemoryIfLarge(x.r.Context(), payload.ScanMemory(body, m)); p != nil {
		return p
	}
	total, err := x.e.bodies.Memory(body, m)
	if err != nil {
		return x.take(nil, err)
	}
	return x.reserveMemoryIfLarge(x.r.Context(), total)
}

// reserveMemoryIfLarge calls reserveMemory only if total exceeds maxUnreservedEstimate, so that
// small requests never wait for memory.
func (x *exchange) reserveMemoryIfLarge(ctx context.Context, total int64) *problem.Doc {
	if x.m.bodies == nil || total <= maxUnreservedEstimate {
		return nil
	}
	return x.reserveMemory(ctx, total)
}

// reserveMemory raises the request's memory reservation to total bytes, capped at the whole budget. If it must
// wait, it releases the existing reservation, because requests that each held a part and waited for more would
// deadlock. A waiting request's body is thus briefly outside the budget. The excess stays small, because new
// requests queue behind the waiting ones.
func (x *exchange) reserveMemory(ctx context.Context, total int64) *problem.Doc {
	b := x.m.bodies
	total = min(total, b.size)
	more := total - x.held.Load()
	if more <= 0 {
		return nil
	}
	if !b.all.TryAcquire(more) {
		x.releaseMemory()
		ctx, cancel := context.WithTimeout(ctx, maxMemoryWait)
		defer cancel()
		if err := b.all.Acquire(ctx, total); err != nil {
			return &problem.Doc{
				Status: http.StatusServiceUnavailable, Code: codeMemory, RetryAfter: time.Second,
				Detail: "the node has no memory for more request bodies; try again",
			}
		}
	}
	x.held.Store(total)
	return nil
}

// releaseMemory returns the request's reserved memory to the shared budget.
func (x *exchange) releaseMemory() {
	if held := x.held.Swap(0); held > 0 {
		x.m.bodies.all.Release(held)
	}
}

// watchSlowBody aborts the read of a request body that is still arriving after slowBodyThreshold, if
// the memory budget for slow bodies is exhausted. size is negative if unknown. The caller calls
// done once the body has been read.
func (x *exchange) watchSlowBody(size int64) (done func()) {
	b := x.m.bodies
	if b == nil || size >= 0 && size < minSlowBodySize {
		return func() {}
	}
	var mu sync.Mutex
	var finished bool
	var held int64
	timer := time.AfterFunc(slowBodyThreshold, func() {
		mu.Lock()
		defer mu.Unlock()
		if finished {
			return
		}
		if want := min(x.held.Load(), b.size/4*3); b.slow.TryAcquire(want) {
			held = want
		} else {
			x.readBy(time.Unix(1, 0)) // fails the read immediately with a timeout
		}
	})
	return func() {
		timer.Stop()
		mu.Lock()
		defer mu.Unlock()
		finished = true
		b.slow.Release(held)
	}
}

// bodyReader reads a body into a buffer, and reserves memory as the buffer grows.
type bodyReader struct {
	size     int64                            // announced; negative: unknown
	limit    int64                            // applies if the size is unknown
	reserve  func(size int64) *problem.Doc    // called before more memory is used
	precheck func(prefix []byte) *problem.Doc // called with the bytes so far, before the buffer grows
}

// read returns the body. It fails if the body is shorter than its announced size.
func (b bodyReader) read(r io.Reader) ([]byte, *problem.Doc, error) {
	capacity := int64(firstChunk / 16)
	if b.size >= 0 {
		capacity = min(b.size, firstChunk)
	}
	if p := b.reserve(max(capacity, b.size)); p != nil {
		return nil, p, nil
	}
	body := make([]byte, 0, capacity)
	for {
		if len(body) == cap(body) {
			if int64(len(body)) == b.size {
				return body, nil, nil
			}
			if p := b.precheck(body); p != nil {
				return nil, p, nil
			}
			capacity = 4 * int64(cap(body))
			if b.size >= 0 {
				capacity = min(capacity, b.size)
			} else if capacity = min(capacity, b.limit+1); capacity == int64(len(body)) { // r enforces the limit
				capacity++
			}
			if p := b.reserve(capacity); p != nil {
				return nil, p, nil
			}
			body = append(make([]byte, 0, capacity), body...)
		}
		n, err := r.Read(body[len(body):cap(body)])
		body = body[:len(body)+n]
		switch {
		case err == io.EOF && int64(len(body)) < b.size:
			return nil, nil, io.ErrUnexpectedEOF
		case err == io.EOF:
			return body, nil, nil
		case err != nil:
			return nil, nil, err
		}
	}
}
