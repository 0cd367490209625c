//go:build linux

package drill_test

import (
	"context"
	"testing"
	"time"
)

// counterWorkload increments one counter in ctx.kv.
type counterWorkload struct{ ledger }

func (*counterWorkload) setup(*cluster) fixture {
	return fixture{every: 200 * time.Millisecond, routes: []string{"counter.add", "counter.read"}, code: `
export const add = service({ name: "counter.add", handle: (ctx) => ctx.kv.increment("counter") });
export const read = service({ name: "counter.read", handle: (ctx) => ctx.kv.get("counter") ?? 0 });`}
}

func (w *counterWorkload) step(ctx context.Context, n *node) {
	w.record(n, func(op *operation) error { return n.call(ctx, "counter.add", op.id, &op.value) })
}

func (w *counterWorkload) verify(t *testing.T, c *cluster, f findings) {
	var total int
	c.read(t, "counter.read", 0, &total)
	ops := c.kvLoss.excuse(w.operations())
	f.checkNoneFailed(c, ops)
	least := len(only(ops, confirmed))
	if most := least + len(only(ops, unknown)); total < least || total > most {
		f.add("wrong total", "the counter is %d, want %d to %d", total, least, most)
	}
	for _, op := range only(ops, confirmed) {
		if op.value > int64(total) {
			f.add("confirmed value above the total", "%v, total %d", op, total)
		}
	}
	f.checkIncreasing("counter value", ops)
}
