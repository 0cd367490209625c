package kafka

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"signalbox.internal/node/internal/connector"
)

// partitionID names a partition of a topic.
type partitionID struct {
	topic  string
	number int32
}

// String implements [fmt.Stringer].
func (p partitionID) String() string {
	return fmt.Sprintf("partition %d of topic %s", p.number, p.topic)
}

// offsets holds one offset for each partition.
type offsets map[partitionID]int64

// boundary is an end of a partition.
type boundary int

const (
	logStart      boundary = iota
	logEnd                 // excludes open transactions
	highWatermark          // includes them
)

// request returns the timestamp and the isolation level that ask for a boundary.
func (b boundary) request() (timestamp int64, isolation int8) {
	const latest, earliest, readUncommitted, readCommitted = -1, -2, 0, 1
	switch b {
	case logStart:
		return earliest, readCommitted
	case logEnd:
		return latest, readCommitted
	default:
		return latest, readUncommitted
	}
}

func missingTopic(topic string) error {
	return fmt.Errorf("the topic %s does not exist; create it or check its name", topic)
}

// partitions returns the partition numbers by topic. Every topic must exist and be accessible.
func (c *client) partitions(ctx context.Context, topics []string) (map[string][]int32, error) {
	all, _, err := c.describe(ctx, topics)
	return all, err
}

// describe is like partitions, and also returns the identity of each topic.
func (c *client) describe(ctx context.Context, topics []string) (map[string][]int32, map[string]topicIdentity, error) {
	request := kmsg.NewPtrMetadataRequest()
	for _, topic := range topics {
		request.Topics = append(request.Topics, kmsg.MetadataRequestTopic{Topic: &topic})
	}
	var response *kmsg.MetadataResponse
	if err := c.await(ctx, func() (err error) { response, err = request.RequestWith(ctx, c); return err }); err != nil {
		return nil, nil, err
	}
	all, identities := map[string][]int32{}, map[string]topicIdentity{}
	for _, t := range response.Topics {
		if t.Topic == nil {
			continue
		}
		if t.ErrorCode == kerr.UnknownTopicOrPartition.Code {
			return nil, nil, missingTopic(*t.Topic)
		}
		if err := kerr.ErrorForCode(t.ErrorCode); err != nil {
			return nil, nil, fmt.Errorf("look up topic %s: %w", *t.Topic, c.explain(err))
		}
		for _, p := range t.Partitions {
			all[*t.Topic] = append(all[*t.Topic], p.Partition)
		}
		identities[*t.Topic] = identityOf(response.ClusterID, t.TopicID)
	}
	return all, identities, nil
}

// list asks the leaders for a boundary. It returns the offsets that it got, and an error if any is
// missing.
func (c *client) list(ctx context.Context, partitions map[string][]int32, which boundary) (offsets, error) {
	request := kmsg.NewPtrListOffsetsRequest()
	timestamp, isolation := which.request()
	request.IsolationLevel = isolation
	for topic, numbers := range partitions {
		t := kmsg.ListOffsetsRequestTopic{Topic: topic}
		for _, number := range numbers {
			p := kmsg.NewListOffsetsRequestTopicPartition()
			p.Partition, p.Timestamp = number, timestamp
			t.Partitions = append(t.Partitions, p)
		}
		request.Topics = append(request.Topics, t)
	}
	found := offsets{}
	var failure error
	for _, shard := range c.RequestSharded(ctx, request) {
		response, ok := shard.Resp.(*kmsg.ListOffsetsResponse)
		if shard.Err != nil || !ok {
			failure = fmt.Errorf("contact the leader of a partition: %w", c.explain(shard.Err))
			continue
		}
		for _, t := range response.Topics {
			for _, p := range t.Partitions {
				id := partitionID{t.Topic, p.Partition}
				if err := kerr.ErrorForCode(p.ErrorCode); err != nil {
					failure = fmt.Errorf("read the offsets of %s: %w", id, c.explain(err))
					continue
				}
				found[id] = p.Offset
			}
		}
	}
	return found, failure
}

// committed returns the offsets that a group has stored.
func (c *client) committed(ctx context.Context, group string, partitions map[string][]int32) (offsets, error) {
	request := kmsg.NewPtrOffsetFetchRequest()
	request.Group = group
	for topic, numbers := range partitions {
		request.Topics = append(request.Topics, kmsg.OffsetFetchRequestTopic{Topic: topic, Partitions: numbers})
	}
	stored := offsets{}
	err := c.await(ctx, func() error {
		response, err := request.RequestWith(ctx, c)
		if err != nil {
			return err
		}
		for _, t := range response.Topics {
			for _, p := range t.Partitions {
				if err := kerr.ErrorForCode(p.ErrorCode); err != nil {
					return err
				}
				if p.Offset >= 0 {
					stored[partitionID{t.Topic, p.Partition}] = p.Offset
				}
			}
		}
		if response.ErrorCode == kerr.GroupIDNotFound.Code {
			return nil
		}
		return kerr.ErrorForCode(response.ErrorCode)
	})
	if err != nil {
		return nil, fmt.Errorf("read the offsets of group %s: %w", group, err)
	}
	return stored, nil
}

// seed commits offsets before the source joins its group. A group with members rejects that; the
// member that gets a partition then commits it.
func (c *client) seed(ctx context.Context, group string, starts offsets) error {
	if len(starts) == 0 {
		return nil
	}
	request := kmsg.NewPtrOffsetCommitRequest()
	request.Group = group
	byTopic := map[string][]kmsg.OffsetCommitRequestTopicPartition{}
	for id, offset := range starts {
		p := kmsg.NewOffsetCommitRequestTopicPartition()
		p.Partition, p.Offset = id.number, offset
		byTopic[id.topic] = append(byTopic[id.topic], p)
	}
	for topic, partitions := range byTopic {
		request.Topics = append(request.Topics, kmsg.OffsetCommitRequestTopic{Topic: topic, Partitions: partitions})
	}
	return c.await(ctx, func() error { _, err := request.RequestWith(ctx, c); return err })
}

// Backlog implements [connector.Measurer]. It is the group's lag, so it includes the offsets of
// transaction markers and of aborted or compacted records.
func (s *source) Backlog(ctx context.Context) (backlog connector.Backlog, err error) {
	partitions, err := s.client.partitions(ctx, s.spec.Kafka.Topics)
	if err != nil {
		return backlog, err
	}
	stored, err := s.client.committed(ctx, s.group, partitions)
	if err != nil {
		return backlog, err
	}
	starts, err := s.client.list(ctx, partitions, logStart)
	if err != nil {
		return backlog, err
	}
	ends, err := s.client.list(ctx, partitions, logEnd)
	s.mu.Lock()
	defer s.mu.Unlock()
	for id, end := range ends {
		position, ok := stored[id]
		if !ok {
			position = s.starts[id]
		}
		backlog.Messages += max(end-max(position, starts[id]), 0)
	}
	return backlog, err
}
