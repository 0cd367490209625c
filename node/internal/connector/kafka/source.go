package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/broker"
	"signalbox.internal/odb"
)

const (
	fetchBytes          = 4 << 20 // per broker; a larger first batch is fetched whole
	fetchPartitionBytes = 1 << 20
	minBatchLimit       = 16 << 20 // decompressed
	closeTimeout        = 2 * time.Second
)

// source is one member of a consumer group.
type source struct {
	link         *link
	client       *client
	spec         *odb.ChannelSpec
	group        string
	positions    *positionStore
	reportGap    func(reason string)
	decompressor *budgetedDecompressor
	heartbeats   heartbeats

	life       context.Context
	end        context.CancelCauseFunc
	committer  sync.WaitGroup
	committing chan struct{} // a mutex, so that no older position overtakes a newer one

	mu          sync.Mutex
	assigned    map[partitionID]*partition
	rotation    []*partition // the same partitions, served in turn
	turn        int
	interrupt   context.CancelFunc // ends the current poll
	unreachable error              // about some partitions, from the last probe
	starts      offsets            // for partitions without a committed offset; others start at 0
	unstored    time.Time          // since when the ODB has not accepted the positions; usually zero
}

// Receive implements [connector.Receiver]. It does not wait for the group's rebalance.
func (l *link) Receive(ctx context.Context, channel connector.Subscription) (connector.Source, error) {
	ctx, cancel := l.bound(ctx)
	defer cancel()
	if channel.Shared == nil {
		return nil, errors.New("this node cannot store the position of a Kafka channel")
	}
	k := &channel.S.Kafka
	s := &source{
		link: l, spec: channel.S, group: cmp.Or(k.Group, channel.Name), reportGap: channel.ReportGap,
		assigned: map[partitionID]*partition{}, committing: make(chan struct{}, 1),
	}
	s.heartbeats.source = s
	c, err := l.client() //nolint:contextcheck // the client outlives the call
	if err != nil {
		return nil, err
	}
	s.positions = &positionStore{client: c, channel: channel, group: s.group}
	if s.starts, err = s.positions.open(ctx); err != nil {
		return nil, err
	}
	if s.decompressor, err = newDecompressor(s.batchLimit()); err != nil {
		return nil, err
	}
	s.life, s.end = context.WithCancelCause(context.WithoutCancel(ctx))
	s.mu.Lock() // adjustStart can run before newClient returns
	defer s.mu.Unlock()
	s.client, err = l.newClient( //nolint:contextcheck // the client outlives the call
		kgo.ConsumerGroup(s.group), kgo.ConsumeTopics(k.Topics...), kgo.Balancers(balancer(k.Balancer)),
		kgo.DisableAutoCommit(), kgo.BlockRebalanceOnPoll(),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.KeepControlRecords(), kgo.WithDecompressor(s.decompressor),
		kgo.FetchMaxBytes(fetchBytes), kgo.FetchMaxPartitionBytes(fetchPartitionBytes), kgo.FetchMaxWait(2*time.Second),
		kgo.SessionTimeout(k.SessionTimeout.Std()), kgo.HeartbeatInterval(min(k.SessionTimeout.Std()/6, 3*time.Second)),
		kgo.RebalanceTimeout(s.finishTimeout()+l.spec.Timeout.Std()+10*time.Second),
		kgo.AdjustFetchOffsetsFn(s.adjustStart), kgo.OnPartitionsRevoked(s.onRevoked), kgo.OnPartitionsLost(s.onLost),
		kgo.WithHooks(groupHook(s.groupFailed), &s.heartbeats),
	)
	if err != nil {
		s.end(err)
		return nil, err
	}
	s.committer.Go(s.commitPeriodically)
	s.committer.Go(s.storePeriodically)
	return s, nil
}

// batchLimit is the size of the largest decompressed batch.
func (s *source) batchLimit() int {
	return int(min(max(minBatchLimit, 2*int64(s.spec.MaxBody)), 1<<30))
}

// Prefetch implements [connector.Prefetcher].
func (s *source) Prefetch() int { return cmp.Or(s.spec.Kafka.Prefetch, 4*s.spec.MaxInFlight) }

// Next implements [connector.Source]. It fetches only when no fetched record is left.
func (s *source) Next(ctx context.Context) (*connector.Delivery, error) {
	for {
		if err := cmp.Or(s.failure(), ctx.Err()); err != nil {
			return nil, err
		}
		s.mu.Lock()
		if p := s.nextReady(); p != nil {
			r := p.take()
			s.mu.Unlock()
			return s.deliveryOf(p, r), nil
		}
		polling, interrupt := context.WithCancel(ctx)
		s.interrupt = interrupt
		s.mu.Unlock()
		stop := context.AfterFunc(s.life, interrupt) //nolint:contextcheck // either context ends the poll
		s.poll(polling)
		stop()
		interrupt()
	}
}

// failure returns why the source has ended, or nil.
func (s *source) failure() error {
	if s.life.Err() == nil {
		return nil
	}
	return s.client.explain(context.Cause(s.life))
}

func (s *source) nextReady() *partition {
	for range s.rotation {
		s.turn = (s.turn + 1) % len(s.rotation)
		if p := s.rotation[s.turn]; p.ready() {
			return p
		}
	}
	return nil
}

// poll queues fetched records. Rebalances wait until it returns, so the records belong to the
// current assignment.
func (s *source) poll(ctx context.Context) {
	defer s.client.AllowRebalance()
	fetches := s.client.PollFetches(ctx)
	s.decompressor.spent.Store(0)
	s.mu.Lock()
	defer s.mu.Unlock()
	fetches.EachPartition(func(f kgo.FetchTopicPartition) {
		id := partitionID{f.Topic, f.Partition}
		if len(f.Records) > 0 {
			p := s.partition(id)
			s.skipTo(p, min(f.LogStartOffset, f.Records[0].Offset))
			p.add(f.Records)
		}
		if f.Err != nil {
			s.fetchFailed(id, f.Err)
		}
	})
}

func (s *source) fetchFailed(id partitionID, err error) {
	_, group := errors.AsType[*kgo.ErrGroupSession](err) // groupFailed has seen it
	_, truncated := errors.AsType[*kgo.ErrDataLoss](err)
	large, _ := errors.AsType[*kgo.ErrDecompressTooLarge](err)
	switch {
	case group, isAny(err, errBudgetSpent, context.Canceled, context.DeadlineExceeded):
	case truncated:
		s.reportGap(fmt.Sprintf("the brokers lost records in %s, so the channel resumes at an earlier offset; republish them if you need them", id))
	case large != nil:
		s.partition(id).stuck = fmt.Sprintf("%s has stopped at offset %d, where a batch decompresses to more than %d bytes; "+
			"raise max_body to half of the batch's size, or move the group to offset %d", id, large.Offset, s.batchLimit(), large.NextOffset)
	case isAny(err, kerr.UnknownTopicOrPartition, kerr.UnknownTopicID):
		s.end(missingTopic(id.topic))
	default:
		s.end(fmt.Errorf("fetch from %s: %w", id, err))
	}
}

// partition returns the state of an assigned partition. The caller holds the mutex.
func (s *source) partition(id partitionID) *partition {
	p := s.assigned[id]
	if p == nil {
		p = &partition{
			id: id, prefix: id.topic + "/" + strconv.Itoa(int(id.number)) + "/", end: -1, committed: -1,
			revoked: make(chan struct{}), lost: make(chan struct{}), idle: make(chan struct{}),
		}
		s.assigned[id], s.rotation = p, append(s.rotation, p)
	}
	return p
}

// Probe implements [connector.Prober]. While some partitions are available, the others are reported
// by Inspect instead.
func (s *source) Probe(ctx context.Context) error {
	if err := s.failure(); err != nil {
		return err
	}
	partitions, err := s.client.partitions(ctx, s.spec.Kafka.Topics)
	if err != nil {
		return err
	}
	if _, err := s.client.committed(ctx, s.group, partitions); err != nil {
		return err
	}
	limit := s.link.spec.Timeout.Std()
	if deadline, ok := ctx.Deadline(); ok {
		limit = min(limit, time.Until(deadline)/2)
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	ends, err := s.client.list(ctx, partitions, logEnd)
	if len(ends) == 0 || broker.Guarded(err) {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unreachable = err
	return nil
}

// Inspect implements [connector.Inspector].
func (s *source) Inspect(context.Context) (stuck []connector.Stuck) {
	if s.heartbeats.stalled() {
		stuck = append(stuck, connector.Stuck{Reason: "group " + s.group + " is still rebalancing after three session timeouts, " +
			"so records may be waiting; check its other members for a call that does not end"})
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.unreachable != nil {
		stuck = append(stuck, connector.Stuck{Reason: "some partitions are unavailable: " + s.unreachable.Error()})
	}
	if !s.unstored.IsZero() && time.Since(s.unstored) > reportUnstored {
		stuck = append(stuck, connector.Stuck{NeedsODB: true, Reason: "the position cannot be stored in the ODB, " +
			"so only the group has it; the node's log has the error"})
	}
	for _, p := range s.rotation {
		if p.stuck != "" {
			stuck = append(stuck, connector.Stuck{Reason: p.stuck})
		}
	}
	return stuck
}

// Close implements [connector.Source]. It commits and leaves the group, so that other members take
// over at once, and stores the group's offsets.
func (s *source) Close() error {
	s.end(errors.New("the source is closed"))
	s.committer.Wait()
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	defer context.AfterFunc(ctx, s.client.stop)()
	s.mu.Lock()
	all := slices.Clone(s.rotation)
	s.mu.Unlock()
	if err := s.commit(ctx, all); err != nil {
		s.link.host.Log().Warn("cannot commit offsets; some records will be delivered again", "group", s.group, "error", err)
	}
	s.client.AllowRebalance()
	_ = s.client.LeaveGroupContext(ctx) //nolint:errcheck // otherwise the session expires
	s.client.close()
	storing, cancelStoring := context.WithTimeout(context.Background(), closeTimeout)
	defer cancelStoring()
	_ = s.storePositions(storing) // an older position only repeats records
	return nil
}
