//go:build linux

package drill_test

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"
)

// locksWorkload calls the partner while it holds a lock. The value of an operation is its fence.
type locksWorkload struct {
	ledger
	partner partner
	held    sync.Map // ids of the operations that still held their lock after the call
}

// lockNames exceeds the number of nodes, because the lock of a killed node stays taken for 15 s.
const lockNames = 5

func (w *locksWorkload) setup(c *cluster) fixture {
	w.partner.listen(c, "/locks", 30*time.Millisecond)
	return fixture{every: 300 * time.Millisecond, routes: []string{"locks.take"}, code: `
export const take = service({ name: "locks.take", handle(ctx, { id, key }) {
  const lock = ctx.lock(key, { wait: "1s" });
  ctx.conn.http("partner").post("/locks", { json: { id, key } });
  return { fence: lock.fence, held: lock.held() };
} });`}
}

func (w *locksWorkload) step(ctx context.Context, n *node) {
	w.record(n, func(op *operation) error {
		op.key = fmt.Sprintf("lock/%d", op.id/3%lockNames) // the nodes compete for one at a time
		var result struct {
			Fence int64
			Held  bool
		}
		err := n.call(ctx, "locks.take", map[string]any{"id": op.id, "key": op.key}, &result)
		op.value = result.Fence
		if result.Held {
			w.held.Store(op.id, true)
		}
		return err
	})
}

// verify excuses nothing: fences also grow across a restore.
func (w *locksWorkload) verify(_ *testing.T, _ *cluster, f findings) {
	calls := groupBy(w.partner.deliveries(), func(d delivery) int64 { return d.ID })
	for _, ops := range groupBy(only(w.operations(), confirmed), operationKey) {
		f.checkIncreasing("fence", ops)
		// A frozen node may outlive its lock. Only a holder that kept it must have been alone.
		ops = slices.DeleteFunc(ops, func(op operation) bool {
			_, held := w.held.Load(op.id)
			return !held
		})
		slices.SortFunc(ops, func(a, b operation) int { return cmp.Compare(a.value, b.value) })
		var previous delivery
		for _, op := range ops {
			if len(calls[op.id]) != 1 {
				f.add("not exactly one call under the lock", "%v: %v", op, calls[op.id])
				continue
			}
			call := calls[op.id][0]
			if call.begin.Before(previous.end) {
				f.add("holders overlap or are not in fence order", "%v and %v", previous, call)
			}
			previous = call
		}
	}
}
