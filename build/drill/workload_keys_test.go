//go:build linux

package drill_test

import (
	"context"
	"strconv"
	"testing"
	"time"
)

// keysWorkload creates a key in ctx.kv per operation, and later deletes two out of three.
type keysWorkload struct {
	ledger
	deletes  ledger
	toDelete chan string
}

// deleteDelay is how many keys wait for their deletion, so that faults fall between the two writes.
const deleteDelay = 20

func (w *keysWorkload) setup(*cluster) fixture {
	w.toDelete = make(chan string, 10*deleteDelay)
	return fixture{every: 400 * time.Millisecond, routes: []string{"keys.set", "keys.delete", "keys.read"}, code: `
export const set = service({ name: "keys.set", handle: (ctx, { key }) => ctx.kv.set(key, key) });
export const del = service({ name: "keys.delete", handle: (ctx, { key }) => ctx.kv.delete(key) });
export const read = service({ name: "keys.read", handle(ctx, { after }) {
  const { keys, next } = ctx.kv.keys("key:", { after: after || undefined, limit: 200 });
  return { next, values: Object.fromEntries(keys.map((key) => [key, ctx.kv.get(key) ?? ""])) };
} });`}
}

func (w *keysWorkload) step(ctx context.Context, n *node) {
	set := w.record(n, func(op *operation) error {
		op.key = "key:" + strconv.FormatInt(op.id, 10)
		return n.call(ctx, "keys.set", map[string]string{"key": op.key}, nil)
	})
	if set.outcome != confirmed || set.id%3 == 0 {
		return
	}
	if w.toDelete <- set.key; len(w.toDelete) > deleteDelay {
		w.deletes.record(n, func(op *operation) error {
			op.key = <-w.toDelete
			return n.call(ctx, "keys.delete", map[string]string{"key": op.key}, nil)
		})
	}
}

func (w *keysWorkload) verify(t *testing.T, c *cluster, f findings) {
	stored := map[string]string{}
	for after := ""; ; {
		page := struct {
			Next   string
			Values map[string]string
		}{Values: stored}
		c.read(t, "keys.read", map[string]string{"after": after}, &page)
		if after = page.Next; after == "" {
			break
		}
	}
	deletes := groupBy(c.kvLoss.excuse(w.deletes.operations()), operationKey)
	for _, set := range c.kvLoss.excuse(w.operations()) {
		deleted := failed
		if d := deletes[set.key]; len(d) > 0 {
			deleted = d[0].outcome
		}
		switch value, exists := stored[set.key]; {
		case !exists && set.outcome == confirmed && deleted == failed:
			f.add("confirmed key lost", "%v", set)
		case exists && deleted == confirmed:
			f.add("deleted key exists", "%v", deletes[set.key][0])
		case exists && set.outcome == failed:
			f.add("failed write applied", "%v", set)
		case exists && value != set.key:
			f.add("wrong value", "%v has %q", set, value)
		}
	}
}
