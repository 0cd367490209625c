package throttle

import (
	"context"
	"time"

	"signalbox.internal/node/service"
	"signalbox.internal/odb/backoff"
)

// RunJob calls invoke for an attempt at a job's run, and reports [Outcome.Final]. A retry first waits for
// the holds on its connections, during which it would only repeat the service's earlier requests.
func (m *Manager) RunJob(ctx context.Context, c *service.Call, invoke func(context.Context) error) (final bool, err error) {
	if !m.Applies("", c.Service) {
		return false, invoke(ctx)
	}
	message := Message{Expires: time.Now().AddDate(1, 0, 0), Held: func(string) func() { return func() {} }}
	t := &Ticket{m: m, message: message, usage: m.usageOf(m.active.Load(), consumer{service: c.Service})}
	for _, name := range t.usage.connections() {
		if p := (&pacer{limiter: m.limiter(name)}); c.Job.Attempt > 1 && p.limiter != nil && !p.waitForHold(ctx) {
			return false, p.throttledError()
		}
	}
	err = invoke(t.Bind(ctx, c))
	return t.Close(ctx).Final, err
}

// Run reads the holds of other nodes until ctx ends, so that a node without traffic reports them too.
func (m *Manager) Run(ctx context.Context) {
	for m.cfg.Redis != nil && backoff.Sleep(ctx, 2*pollEvery) {
		for _, l := range m.active.Load().limiters {
			l.hold.sync(ctx)
		}
	}
}
