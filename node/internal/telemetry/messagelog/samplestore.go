package messagelog

import (
	"context"
	"fmt"
	"os"
	"slices"

	"signalbox.internal/node/internal/content"
	"signalbox.internal/odb/hostfs"
)

// flushSamples writes each channel's pending samples at most once per [deferInterval], or now if final is set. It
// also applies changed rules to the files. It runs on the writer goroutine.
func (l *Log) flushSamples(final bool) {
	all := l.samples.Load()
	if all == nil {
		return
	}
	if all != l.sweptSamples {
		l.removeUnusedSamples(all)
	}
	for _, b := range *all {
		f, now := &b.file, l.cfg.HostNow()
		rule, pending := b.take(final || now.Sub(f.written).Abs() >= deferInterval)
		if len(pending) > 0 {
			f.written = now
		} else if !l.needsRewrite(f, rule) {
			continue
		}
		err := l.writeSamples(f, rule, pending)
		if err != nil && !f.failing {
			l.cfg.Log.Warn("cannot store samples for rehearsals; they are dropped until the disk can be written", "error", err)
		}
		f.failing = err != nil
	}
}

// removeUnusedSamples deletes the files of channels that no longer retain samples. The next flush retries a failure.
func (l *Log) removeUnusedSamples(all *sampleBuffers) {
	used := map[string]bool{}
	for _, b := range *all {
		used[b.file.name] = true
	}
	l.sweptSamples = all
	entries, _ := os.ReadDir(l.samplePath("")) // absent until a sample is stored
	for _, e := range entries {
		if !used[e.Name()] && hostfs.Remove(l.samplePath(e.Name())) != nil {
			l.sweptSamples = nil
		}
	}
}

// Samples returns this node's samples of the channel with an ID, newest first. The caller must not change them.
func (l *Log) Samples(ctx context.Context, channelID string, p content.Permission) ([]*Sample, error) {
	b := l.SampleBuffer(channelID)
	if err := p.Require("read samples"); err != nil || b == nil {
		return nil, err
	}
	var rule sampleRule
	var samples []*Sample
	err := l.runOnWriter(ctx, func() (err error) {
		var pending []pendingSample
		rule, pending = b.peek()
		samples, err = l.latestSamples(&b.file, rule, pending)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("read samples: %w", err)
	}
	slices.Reverse(samples)
	if !rule.queued || len(samples) == 0 || l.cfg.Purges == nil {
		return samples, nil
	}
	purges, err := l.cfg.Purges.List(ctx, channelID)
	if err != nil {
		return nil, fmt.Errorf("read the purges of the channel: %w", err)
	}
	for _, p := range purges {
		samples = slices.DeleteFunc(samples, func(s *Sample) bool { return !s.Time.After(p.At) })
	}
	return samples, nil
}
