//go:build linux

package drill_test

import (
	"context"
	"testing"
	"time"
)

// listWorkload appends the id of each operation to one list in ctx.kv.
type listWorkload struct{ ledger }

func (*listWorkload) setup(*cluster) fixture {
	return fixture{every: 200 * time.Millisecond, routes: []string{"list.push", "list.read"}, code: `
export const push = service({ name: "list.push", handle: (ctx, id) => ctx.kv.list("list").push(id) });
export const read = service({ name: "list.read", handle: (ctx, from) => ctx.kv.list("list").range(from, from + 499) });`}
}

func (w *listWorkload) step(ctx context.Context, n *node) {
	w.record(n, func(op *operation) error { return n.call(ctx, "list.push", op.id, &op.value) })
}

func (w *listWorkload) verify(t *testing.T, c *cluster, f findings) {
	var items []int64
	for {
		var page []int64
		if c.read(t, "list.read", len(items), &page); len(page) == 0 {
			break
		}
		items = append(items, page...)
	}
	effects, position := map[int64]int{}, map[int64]int64{}
	for i, id := range items {
		effects[id]++
		position[id] = int64(i + 1)
	}
	ops := c.kvLoss.excuse(w.operations())
	f.checkEffects("push", ops, effects)
	for _, op := range only(ops, confirmed) {
		if effects[op.id] == 1 && position[op.id] != op.value {
			f.add("item is not where its push put it", "%v, now at %d", op, position[op.id])
		}
	}
	var age time.Duration
	for _, op := range only(w.operations(), confirmed) {
		for _, kill := range c.kills {
			if effects[op.id] == 0 && len(c.odbLoss) == 0 && op.begin.Before(kill.to) {
				age = max(age, kill.from.Sub(op.end))
				break
			}
		}
	}
	if age > 0 {
		t.Logf("the oldest lost push was confirmed %s before a kill", age.Round(time.Millisecond))
	}
}
