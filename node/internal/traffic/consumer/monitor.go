package consumer

import (
	"context"
	"fmt"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/odb/backoff"
)

const (
	measureEvery       = 30 * time.Second // how often a backlog is measured if Manager.Status is not called
	minMeasureInterval = time.Second      // the minimum time between two backlog measurements
)

// monitor starts the periodic checks that the source supports. They run until ctx is canceled.
func (s *session) monitor(ctx context.Context) {
	if prober, ok := s.source.(connector.Prober); ok {
		s.helpers.Go(func() {
			if err := s.probe(ctx, prober); err != nil {
				s.shortenTimeouts()
				s.end(err)
			}
		})
	}
	if measurer, ok := s.source.(connector.Measurer); ok {
		s.helpers.Go(func() { s.measureBacklog(ctx, measurer) })
	}
	if keeper, ok := s.source.(connector.Keeper); ok {
		s.helpers.Go(func() { s.pollDeadMessages(ctx, keeper) })
	}
	if inspector, ok := s.source.(connector.Inspector); ok {
		s.helpers.Go(func() { s.inspect(ctx, inspector, deadListInterval) })
	}
}

// probe periodically checks the health of the source until a check fails. It returns nil when ctx is canceled.
func (cr *channelRunner) probe(ctx context.Context, source connector.Prober) error {
	for backoff.Sleep(ctx, cr.timeouts.probeEvery) {
		if err := runWithTimeout(ctx, cr.log, cr.timeouts.probe, source.Probe); err != nil && ctx.Err() == nil {
			return fmt.Errorf("the source failed its health check: %s", errorMessage(err))
		}
	}
	return nil
}

func (s *session) measureBacklog(ctx context.Context, source connector.Measurer) {
	defer s.backlog.Store(nil)
	for ok := true; ok; ok = backoff.Sleep(ctx, minMeasureInterval) && backoff.SleepOr(ctx, measureEvery-minMeasureInterval, s.measureNow) {
		backlog, err := callWithTimeout(ctx, s.log, s.timeouts.probe, source.Backlog)
		if err != nil {
			s.backlog.Store(nil)
			s.log.Debug("cannot measure the backlog", "error", err)
			continue
		}
		s.backlog.Store(&channelapi.ChannelBacklog{Messages: backlog.Messages, OldestSeconds: backlog.Oldest.Seconds(), Measured: s.m.cfg.Now().UTC()})
	}
}
