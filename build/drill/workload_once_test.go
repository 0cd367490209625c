//go:build linux

package drill_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"
)

// onceWorkload pays the partner inside ctx.once. The result of the work is the id of the
// operation that did it. Each key is requested twice at about the same time, and again later.
type onceWorkload struct {
	ledger
	partner partner
}

// onceRequest is the input of the service.
type onceRequest struct {
	ID   int64  `json:"id"`
	Key  string `json:"key"`
	Lost string `json:"lost"`
	Drop bool   `json:"drop"`
}

func (w *onceWorkload) setup(c *cluster) fixture {
	w.partner.listen(c, "/once", 200*time.Millisecond)
	return fixture{every: 250 * time.Millisecond, routes: []string{"once.pay", "once.read"}, code: `
export const pay = service({ name: "once.pay", handle: (ctx, { id, key, lost, drop }) => ctx.once(key, () => {
  try {
    ctx.conn.http("partner").post("/once", { json: { id, key, drop } });
  } catch {
    throw new ServiceError("payment.failed", "the partner did not respond", 502);
  }
  return id;
}, { lost, wait: "1s" }) });
export const read = service({ name: "once.read", handle(ctx, { key }) {
  try {
    return { value: ctx.once(key, () => { throw new ServiceError("forgotten", "the work would run again"); }, { wait: "0s" }) };
  } catch (error) {
    if (ServiceError.is(error, "forgotten", "once.lost", "once.running")) return { error: error.code };
    throw error;
  }
} });`}
}

// onceRequestFor derives the request from the operation's id. A key always has the same options.
func onceRequestFor(id int64) onceRequest {
	number := id / 3
	if id%3 == 2 {
		number = max(0, number-number%7*8) // some go back further than the lease of lost work
	}
	r := onceRequest{ID: id, Key: fmt.Sprintf("pay/%d", number), Lost: "refuse", Drop: number%10 == 5}
	if number%4 == 0 {
		r.Lost = "again"
	}
	return r
}

func (w *onceWorkload) step(ctx context.Context, n *node) {
	w.record(n, func(op *operation) error {
		r := onceRequestFor(op.id)
		op.key = r.Key
		return n.call(ctx, "once.pay", r, &op.value)
	})
}

func (w *onceWorkload) verify(t *testing.T, c *cluster, f findings) {
	payments := groupBy(w.partner.deliveries(), deliveryKey)
	for key, ops := range groupBy(w.operations(), operationKey) {
		paid, results := payments[key], only(ops, confirmed)
		if slices.ContainsFunc(c.odbLoss, func(lost window) bool { return mayForget(lost, ops) }) {
			continue
		}
		if len(paid) > 1 && onceRequestFor(ops[0].id).Lost == "refuse" {
			f.add("work done more than once", "%v", paid)
		}
		if len(results) == 0 {
			continue
		}
		first := results[0]
		if !slices.ContainsFunc(paid, func(d delivery) bool { return d.ID == first.value }) {
			f.add("result without work", "%v, payments %v", first, paid)
		}
		for _, op := range results[1:] {
			if op.value != first.value {
				f.add("different results for one key", "%v and %v", first, op)
			}
		}
		var stored struct {
			Value int64
			Error string
		}
		if c.read(t, "once.read", map[string]string{"key": key}, &stored); stored.Value != first.value {
			f.add("confirmed result not stored", "%v, now %+v", first, stored)
		}
	}
}

// mayForget reports whether a restore may have lost a key: it was requested before the
// restore, but had no confirmed result before the backup.
func mayForget(lost window, ops []operation) bool {
	requested := slices.ContainsFunc(ops, func(op operation) bool { return op.begin.Before(lost.to) })
	backedUp := slices.ContainsFunc(ops, func(op operation) bool { return op.outcome == confirmed && op.end.Before(lost.from) })
	return requested && !backedUp
}
