//go:build linux

package drill_test

import (
	"context"
	"net/http"
	"testing"
	"time"
)

// echoWorkload calls a stateless service, to measure availability. Like a load balancer, it
// first checks whether the node is in rotation.
type echoWorkload struct{ ledger }

// inRotation is the key of the operations whose health check succeeded.
const inRotation = "in rotation"

func (*echoWorkload) setup(*cluster) fixture {
	return fixture{every: 200 * time.Millisecond, routes: []string{"echo.say"}, code: `
export const say = service({ name: "echo.say", handle: (_ctx, id) => id });`}
}

func (w *echoWorkload) step(ctx context.Context, n *node) {
	w.record(n, func(op *operation) error {
		ping, err := http.NewRequestWithContext(ctx, http.MethodGet, n.traffic+"/signalbox/ping", nil)
		if err == nil && send(ping, nil) == nil {
			op.key = inRotation
		}
		return n.call(ctx, "echo.say", op.id, &op.value)
	})
}

func (w *echoWorkload) verify(_ *testing.T, c *cluster, f findings) {
	for _, op := range w.operations() {
		switch {
		case op.outcome == confirmed && op.value != op.id:
			f.add("response to another request", "%v", op)
		case op.outcome != confirmed && c.available.overlap(op.begin, op.begin):
			f.add("request failed during an online operation", "%v", op)
		case op.outcome == unknown && op.key == inRotation && c.draining.overlap(op.begin, op.begin):
			f.add("request aborted during a rolling restart", "%v", op)
		}
	}
}
