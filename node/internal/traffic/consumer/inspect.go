package consumer

import (
	"context"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb/backoff"
)

// inspect polls a source for stuck messages until ctx is canceled.
func (cr *channelRunner) inspect(ctx context.Context, source connector.Inspector, every time.Duration) {
	defer cr.stuck.Store(nil)
	for {
		stuck, err := callWithTimeout(ctx, cr.log, cr.timeouts.receive, func(ctx context.Context) ([]connector.Stuck, error) { return source.Inspect(ctx), nil })
		if err == nil {
			cr.stuck.Store(&stuck)
		}
		if !backoff.Sleep(ctx, every) {
			return
		}
	}
}

// stuckReasons describes the stuck messages that [channelRunner.inspect] last found. Messages that another node
// has claimed count as stuck only if that node is known to be down.
func (cr *channelRunner) stuckReasons() (reasons []string) {
	stuck := cr.stuck.Load()
	if stuck == nil {
		return nil
	}
	for _, s := range *stuck {
		if s.Node == "" || cr.m.cfg.NodeUp != nil && !cr.m.cfg.NodeUp(s.Node) {
			reasons = append(reasons, s.Reason)
		}
	}
	return reasons
}
