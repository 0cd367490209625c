package kafka_test

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/sourcetest"
)

func TestConformance(t *testing.T) {
	t.Parallel()
	sourcetest.Run(t, sourcetest.Driver{
		Full: testkit.In(testkit.Chaos), Order: sourcetest.ByKeyAcrossNodes,
		NewQueue: func(t *testing.T, env sourcetest.Env) sourcetest.Queue {
			t.Helper()
			c := newProxiedCluster(t, 4, env.Proxy)
			producer := c.client()
			t.Cleanup(func() {
				if t.Failed() {
					t.Logf("group: %+v", c.GroupInfo(env.Name))
					for _, p := range c.PartitionInfos(topic) {
						t.Logf("partition %d ends at %d", p.Partition, p.HighWatermark)
					}
				}
			})
			return sourcetest.Queue{
				Connection: c.connection(spec{"timeout": "5s", "ping_every": "1s"}, nil),
				Channel: spec{"transport": "kafka", "kafka": spec{
					"topics": []string{topic}, "commit_every": "50ms", "session_timeout": "4s",
				}},
				Publish: func(ctx context.Context, messages []sourcetest.Message) error {
					var records []*kgo.Record
					for _, m := range messages {
						records = append(records, &kgo.Record{Key: []byte(m.Key), Value: m.Body})
					}
					return producer.ProduceSync(ctx, records...).FirstErr()
				},
				Forget: func(context.Context) error { return c.deleteGroup(env.Name) },
				Ready:  func(nodes int) error { return c.balanced(env.Name, nodes) },
				Remaining: func(context.Context) (lag int, _ error) {
					for _, p := range c.PartitionInfos(topic) {
						lag += int(p.HighWatermark - max(c.offset(env.Name, p.Partition), 0))
					}
					return lag, nil
				},
			}
		},
	})
}

// balanced returns nil if so many members each have partitions. Unlike Kafka, kfake may never
// expire a member whose connection breaks while it is joining, which stalls the group.
func (c *cluster) balanced(group string, members int) error {
	info := c.GroupInfo(group)
	if info == nil || info.State != "Stable" || len(info.Members) != members ||
		slices.ContainsFunc(info.Members, func(m kfake.GroupMember) bool { return m.NumAssigned() == 0 }) {
		return fmt.Errorf("the group is %+v", info)
	}
	return nil
}
