package topics

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/odb/backoff"
)

// holderName returns the name under which the source holds leases: the node's, followed by "/COUNT" if
// several partitions share the queue.
func (s *source) holderName() string {
	if s.pages == nil {
		return s.m.cfg.Node
	}
	return s.m.cfg.Node + "/" + strconv.Itoa(len(s.partitions))
}

// parseHolder returns the node and the number of partitions in a lease's holder.
func parseHolder(holder string) (node string, count int) {
	node, suffix, _ := strings.Cut(holder[:max(0, strings.LastIndexByte(holder, ' '))], "/")
	count, _ = strconv.Atoi(suffix) // 0 without a suffix
	return node, max(count, 1)
}

// awaitSameCount blocks until no node consumes the queue with another number of partitions, whose keys would
// overlap with this partition's. The caller holds the lease. It returns false if ctx is canceled first.
func (p *partition) awaitSameCount(ctx context.Context) bool {
	if IsInternal(p.queue) {
		return true
	}
	for pause := hintedLeaseDelay; ; pause = min(2*pause, 2*retryPause) {
		started := time.Now()
		err := p.checkCount(ctx)
		if p.recordResult("start consuming", err, started); err == nil {
			return true
		}
		if !backoff.Sleep(ctx, pause) {
			return false
		}
	}
}

// checkCount reads the leases of the other partitions. Each holder acquires its own first, so of two with
// different counts at least one sees the other.
//
// The upward scan stops at the first lease that was never acquired, so it costs one read for a channel that
// never had partitions. A holder above that gap cannot be missed: it waits for the gap to close, and reads
// the leases below it only afterwards.
func (p *partition) checkCount(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, odbTimeout)
	defer cancel()
	for i := p.index - 1; i >= 0; i-- {
		if used, err := p.checkHolder(ctx, i); err != nil {
			return err
		} else if !used {
			return fmt.Errorf("no node has acquired partition %d yet; check the nodes with signalbox status", i)
		}
	}
	for i := p.index + 1; ; i++ {
		if used, err := p.checkHolder(ctx, i); err != nil || !used {
			return err
		}
	}
}

// checkHolder fails if a partition's lease is held with another count, and reports whether it was ever acquired.
func (p *partition) checkHolder(ctx context.Context, index int) (used bool, err error) {
	l, err := leaseOf(p.channel.ID, index).Read(ctx, p.m.cfg.Leases)
	if node, count := parseHolder(l.Holder); err == nil && l.Left > 0 && count != len(p.partitions) {
		err = fmt.Errorf("node %s uses topic.partitions=%d; delivery resumes when all nodes have applied the change and finished their calls", node, count)
	}
	return l.Term > 0, err
}
