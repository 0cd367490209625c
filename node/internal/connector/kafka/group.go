package kafka

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// balancer returns the assignment strategy that kafka.balancer names.
func balancer(name string) kgo.GroupBalancer {
	switch name {
	case "range":
		return kgo.RangeBalancer()
	case "roundrobin":
		return kgo.RoundRobinBalancer()
	case "sticky":
		return kgo.StickyBalancer()
	}
	return kgo.CooperativeStickyBalancer()
}

// adjustStart positions the assigned partitions: at the group's offset, else at the stored one, and
// always within the log.
func (s *source) adjustStart(ctx context.Context, fetched map[string]map[int32]kgo.Offset) (map[string]map[int32]kgo.Offset, error) {
	oldest, ends := s.logBounds(ctx, fetched)
	if err := ctx.Err(); err != nil { // the assignment has ended
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for topic, partitions := range fetched {
		for number, offset := range partitions {
			p := s.partition(partitionID{topic, number})
			p.end = s.starts[p.id]
			if committed := offset.EpochOffset().Offset; committed >= 0 {
				p.end, p.committed = committed, committed
			}
			s.moveIntoLog(p, oldest, ends)
			switch {
			case p.end == oldestRecord:
				partitions[number] = kgo.NewOffset().AtStart()
			case p.end != p.committed:
				partitions[number] = kgo.NewOffset().At(p.end)
			}
		}
	}
	return fetched, nil
}

// finishTimeout is how long a rebalance waits for running calls.
func (s *source) finishTimeout() time.Duration {
	return min(s.spec.Timeout.Std(), time.Hour) + 5*time.Second
}

// onRevoked lets running calls finish and commits before another member gets the partitions.
func (s *source) onRevoked(ctx context.Context, cl *kgo.Client, revoked map[string][]int32) {
	partitions := s.revoke(revoked)
	defer s.forget(partitions)
	waiting, cancel := context.WithTimeout(s.life, s.finishTimeout())
	defer cancel()
	for _, p := range partitions {
		select {
		case <-p.idle:
		case <-waiting.Done():
		}
	}
	ctx, cancel = s.link.bound(ctx)
	defer cancel()
	if err := s.commitWith(ctx, cl, partitions); err != nil && s.life.Err() == nil {
		s.link.host.Log().Warn("cannot commit offsets in a rebalance; some records will be delivered again", "group", s.group, "error", err)
	}
}

// onLost commits nothing, because another member may already own the partitions.
func (s *source) onLost(_ context.Context, _ *kgo.Client, lost map[string][]int32) {
	s.forget(s.revoke(lost))
}

func (s *source) revoke(ids map[string][]int32) (partitions []*partition) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for topic, numbers := range ids {
		for _, number := range numbers {
			if p := s.assigned[partitionID{topic, number}]; p != nil {
				p.revoke()
				partitions = append(partitions, p)
			}
		}
	}
	return partitions
}

// forget gives up partitions, which cancels the calls that are still running for them.
func (s *source) forget(partitions []*partition) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range partitions {
		if s.assigned[p.id] == p {
			delete(s.assigned, p.id)
			close(p.lost)
		}
	}
	s.rotation = slices.DeleteFunc(s.rotation, func(p *partition) bool { return s.assigned[p.id] != p })
}

// groupHook observes the end of a group session.
type groupHook func(error)

// OnGroupManageError implements [kgo.HookGroupManageError].
func (h groupHook) OnGroupManageError(err error) { h(err) }

// groupFailed ends the source, unless the library only has to rejoin.
func (s *source) groupFailed(err error) {
	switch {
	case membershipChanged(err):
		s.link.host.Log().Warn("the consumer group removed this node, which now rejoins", "group", s.group, "error", err)
	case errors.Is(err, kerr.InvalidSessionTimeout):
		s.end(fmt.Errorf("join group %s: %w; change kafka.session_timeout", s.group, err))
	case errors.Is(err, kerr.InconsistentGroupProtocol):
		s.end(fmt.Errorf("join group %s: %w; its other members do not support %s, so set kafka.balancer to their partition.assignment.strategy, usually range",
			s.group, err, s.spec.Kafka.Balancer))
	default:
		s.end(fmt.Errorf("consume in group %s: %w", s.group, err))
	}
}

func membershipChanged(err error) bool {
	return isAny(err, kerr.UnknownMemberID, kerr.IllegalGeneration, kerr.RebalanceInProgress, kerr.StaleMemberEpoch, kerr.FencedMemberEpoch)
}

func (s *source) commitPeriodically() {
	ticker := time.NewTicker(s.spec.Kafka.CommitEvery.Std())
	defer ticker.Stop()
	for {
		select {
		case <-s.life.Done():
			return
		case <-ticker.C:
		}
		s.mu.Lock()
		all := slices.Clone(s.rotation)
		s.mu.Unlock()
		ctx, cancel := s.link.bound(s.life)
		err := s.commit(ctx, all)
		cancel()
		if response, ok := errors.AsType[*kerr.Error](err); ok && !response.Retriable && !membershipChanged(err) {
			s.end(fmt.Errorf("commit the offsets of group %s: %w", s.group, err))
		}
	}
}

func (s *source) commit(ctx context.Context, partitions []*partition) error {
	return s.commitWith(ctx, s.client.Client, partitions)
}

// commitWith stores the positions that have changed. Callbacks pass their own client, because they
// can run before the source has it.
func (s *source) commitWith(ctx context.Context, cl *kgo.Client, partitions []*partition) (failure error) {
	if len(partitions) == 0 {
		return nil
	}
	select {
	case s.committing <- struct{}{}:
		defer func() { <-s.committing }()
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	changed, request := map[*partition]int64{}, map[string]map[int32]kgo.EpochOffset{}
	s.mu.Lock()
	for _, p := range partitions {
		if position := p.position(); position >= 0 && position != p.committed && s.assigned[p.id] == p {
			if request[p.id.topic] == nil {
				request[p.id.topic] = map[int32]kgo.EpochOffset{}
			}
			changed[p], request[p.id.topic][p.id.number] = position, kgo.EpochOffset{Epoch: -1, Offset: position}
		}
	}
	s.mu.Unlock()
	cl.CommitOffsetsSync(ctx, request, func(_ *kgo.Client, _ *kmsg.OffsetCommitRequest, response *kmsg.OffsetCommitResponse, err error) {
		failure = err
		if err != nil {
			return
		}
		for _, t := range response.Topics {
			for _, p := range t.Partitions {
				if err := kerr.ErrorForCode(p.ErrorCode); err != nil {
					failure = err
				}
			}
		}
	})
	if failure != nil {
		return failure
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for p, position := range changed {
		p.committed = position
	}
	return nil
}
