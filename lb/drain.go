package lb

import "context"

// Drain takes no new requests (they go to other nodes; where there is none they get 503,
// Retry-After and, on HTTP/1.1, Connection: close) and returns when none is in flight in
// this process, or with ctx's error. The local backend stays draining, or in maintenance
// if it was, until [Backend.SetState] says otherwise.
func (b *Balancer) Drain(ctx context.Context) error {
	if b.local.State() != Maintenance {
		b.local.SetState(Draining)
	}
	b.log.InfoContext(ctx, "draining", "in_flight", b.gate.inFlight.Load(), "queued", b.gate.waiting.Load())
	err := b.gate.drained(ctx)
	if err != nil {
		b.log.WarnContext(ctx, "drain timed out", "in_flight", b.gate.inFlight.Load(), "queued", b.gate.waiting.Load())
	}
	return err
}
