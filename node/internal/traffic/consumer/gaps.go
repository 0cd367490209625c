package consumer

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/odb/backoff"
)

const (
	gapsKey    = "gaps" // in the channel's cursor
	reportGaps = 24 * time.Hour
	maxGaps    = 10

	gapSyncEvery       = time.Minute // so that a gap stays visible if the node that found it fails
	minGapSyncInterval = 2 * time.Second
)

// Gap is a source's report that its channel may have missed messages.
type Gap struct {
	Found  time.Time `json:"found"`
	Reason string    `json:"reason"`
}

// String implements [fmt.Stringer].
func (g Gap) String() string { return g.Found.UTC().Format(time.RFC3339) + ": " + g.Reason }

// MergeGaps returns the latest gaps of two lists, the oldest first. A reason appears only once.
func MergeGaps(a, b []Gap) []Gap {
	all := slices.Concat(a, b)
	slices.SortFunc(all, func(x, y Gap) int { return cmp.Or(y.Found.Compare(x.Found), cmp.Compare(x.Reason, y.Reason)) })
	var merged []Gap
	for _, gap := range all {
		if len(merged) < maxGaps && !slices.ContainsFunc(merged, func(g Gap) bool { return g.Reason == gap.Reason }) {
			merged = append(merged, gap)
		}
	}
	slices.Reverse(merged)
	return merged
}

// gapLog holds the gaps of a channel that this node has found or loaded.
type gapLog struct {
	added chan struct{}

	mu       sync.Mutex
	gaps     []Gap
	unstored bool
}

func newGapLog() *gapLog { return &gapLog{added: make(chan struct{}, 1)} }

// recent returns the gaps that are still reported.
func (l *gapLog) recent(now time.Time) []Gap {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(l.gaps), func(g Gap) bool { return now.Sub(g.Found).Abs() > reportGaps })
}

// merge adds gaps, and returns all.
func (l *gapLog) merge(gaps ...Gap) []Gap {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.gaps = MergeGaps(l.gaps, gaps)
	return l.gaps
}

// setUnstored records whether the ODB lacks a gap, and returns the previous value.
func (l *gapLog) setUnstored(unstored bool) (was bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	was, l.unstored = l.unstored, unstored
	return was
}

// inheritGaps continues the log of an earlier version of the channel, which the ODB may lack.
func (cr *channelRunner) inheritGaps(earlier []*channelRunner) {
	for _, old := range earlier {
		if old.channel.ID == cr.channel.ID {
			cr.gaps = old.gaps
		}
	}
}

// reportGap implements [connector.Subscription.OnGap].
func (cr *channelRunner) reportGap(reason string) {
	cr.log.Warn("the channel may have missed messages", "reason", reason)
	cr.gaps.merge(Gap{Found: cr.m.cfg.Now().UTC(), Reason: reason})
	cr.gaps.setUnstored(true)
	signal(cr.gaps.added)
}

func (cr *channelRunner) gapReasons() (reasons []string) {
	for _, gap := range cr.gaps.recent(cr.m.cfg.Now()) {
		reasons = append(reasons, fmt.Sprintf("messages may be missing: %s", gap))
	}
	return reasons
}

// trackGaps exchanges the channel's gaps with the ODB until stop is called, which stores the last ones.
func (cr *channelRunner) trackGaps(ctx context.Context) (stop func()) {
	if cr.m.cfg.Cursors == nil || cr.channel.S.Connection == "" || cr.isFile() || readings.Buffered(cr.channel.S.Transport) {
		return func() {} // these sources report no gaps here
	}
	ctx = context.WithoutCancel(ctx)
	running, cancel := context.WithCancel(ctx)
	var tracker sync.WaitGroup
	tracker.Go(func() {
		for running.Err() == nil {
			store := cr.gaps.setUnstored(false)
			err := cr.syncGaps(running, store)
			if store || err != nil {
				backoff.Sleep(running, minGapSyncInterval)
			}
			if err == nil {
				backoff.SleepOr(running, gapSyncEvery, cr.gaps.added)
			}
		}
	})
	return func() {
		cancel()
		tracker.Wait()
		if cr.gaps.setUnstored(false) {
			ctx, cancel := context.WithTimeout(ctx, cancelGrace)
			defer cancel()
			_ = cr.syncGaps(ctx, true) // the node's log has them
		}
	}
}

// syncGaps loads the stored gaps and, with store, adds this node's.
func (cr *channelRunner) syncGaps(ctx context.Context, store bool) error {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	err := cr.sharedCursor().Update(ctx, gapsKey, func(text []byte) ([]byte, error) {
		var stored []Gap
		_ = json.Unmarshal(text, &stored) // an absent entry has none
		all := cr.gaps.merge(stored...)
		if !store {
			return text, nil
		}
		return json.Marshal(all)
	})
	if err != nil && store {
		cr.gaps.setUnstored(true)
	}
	return err
}
