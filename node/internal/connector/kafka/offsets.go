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

// The timestamps that ask for the ends of a partition.
const (
	logEnd   = -1
	logStart = -2
)

func missingTopic(topic string) error {
	return fmt.Errorf("the topic %s does not exist; create it or check its name", topic)
}

// partitions returns the partition numbers by topic. Every topic must exist and be accessible.
func (c *client) partitions(ctx context.Context, topics []string) (map[string][]int32, error) {
	request := kmsg.NewPtrMetadataRequest()
	for _, topic := range topics {
		request.Topics = append(request.Topics, kmsg.MetadataRequestTopic{Topic: &topic})
	}
	var response *kmsg.MetadataResponse
	if err := c.await(ctx, func() (err error) { response, err = request.RequestWith(ctx, c); return err }); err != nil {
		return nil, err
	}
	all := map[string][]int32{}
	for _, t := range response.Topics {
		if t.Topic == nil {
			continue
		}
		if t.ErrorCode == kerr.UnknownTopicOrPartition.Code {
			return nil, missingTopic(*t.Topic)
		}
		if err := kerr.ErrorForCode(t.ErrorCode); err != nil {
			return nil, fmt.Errorf("look up topic %s: %w", *t.Topic, c.explain(err))
		}
		for _, p := range t.Partitions {
			all[*t.Topic] = append(all[*t.Topic], p.Partition)
		}
	}
	return all, nil
}

// list asks the leaders for logStart or logEnd, which excludes open transactions. It returns the
// offsets that it got, and an error if any is missing.
func (c *client) list(ctx context.Context, partitions map[string][]int32, which int64) (offsets, error) {
	request := kmsg.NewPtrListOffsetsRequest()
	request.IsolationLevel = 1 // read committed
	for topic, numbers := range partitions {
		t := kmsg.ListOffsetsRequestTopic{Topic: topic}
		for _, number := range numbers {
			p := kmsg.NewListOffsetsRequestTopicPartition()
			p.Partition, p.Timestamp = number, which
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

// startPositions verifies access to the topics and the group. With fromEnd, it returns the current
// end of each partition that has no committed offset, and tries to commit it, so that a restart
// before the first record skips nothing.
func (c *client) startPositions(ctx context.Context, group string, topics []string, fromEnd bool) (offsets, error) {
	if err := c.reach(ctx); err != nil {
		return nil, err
	}
	partitions, err := c.partitions(ctx, topics)
	if err != nil {
		return nil, err
	}
	stored, err := c.committed(ctx, group, partitions)
	if err != nil || !fromEnd {
		return nil, err
	}
	uncommitted := map[string][]int32{}
	for topic, numbers := range partitions {
		for _, number := range numbers {
			if _, ok := stored[partitionID{topic, number}]; !ok {
				uncommitted[topic] = append(uncommitted[topic], number)
			}
		}
	}
	if len(uncommitted) == 0 {
		return nil, nil
	}
	ends, err := c.list(ctx, uncommitted, logEnd)
	if err != nil {
		return nil, err
	}
	request := kmsg.NewPtrOffsetCommitRequest()
	request.Group = group
	for topic, numbers := range uncommitted {
		t := kmsg.OffsetCommitRequestTopic{Topic: topic}
		for _, number := range numbers {
			p := kmsg.NewOffsetCommitRequestTopicPartition()
			p.Partition, p.Offset = number, ends[partitionID{topic, number}]
			t.Partitions = append(t.Partitions, p)
		}
		request.Topics = append(request.Topics, t)
	}
	// A group with members rejects this commit. The member that gets the partition then commits it.
	return ends, c.await(ctx, func() error { _, err := request.RequestWith(ctx, c); return err })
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
	for id, end := range ends {
		position, ok := stored[id]
		if !ok {
			position = s.starts[id]
		}
		backlog.Messages += max(end-max(position, starts[id]), 0)
	}
	return backlog, err
}
