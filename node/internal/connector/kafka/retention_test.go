package kafka_test

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/connectortest"
)

func (c *cluster) deleteBefore(offset int64) {
	c.t.Helper()
	request := kmsg.NewPtrDeleteRecordsRequest()
	request.Topics = []kmsg.DeleteRecordsRequestTopic{{Topic: topic, Partitions: []kmsg.DeleteRecordsRequestTopicPartition{{Offset: offset}}}}
	check(c.t, kerr.ErrorForCode(must(request.RequestWith(c.t.Context(), c.client()))(c.t).Topics[0].Partitions[0].ErrorCode))
}

func TestDeletedRecordsAreReported(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		running bool
		oldest  int64
		want    string
	}{
		"while disabled":  {false, 8, "deleted offsets 3 to 7 in partition 0 of topic orders"},
		"all of them":     {false, 10, "offsets 3 to 9"},
		"while consuming": {true, 8, "offsets 3 to 7"},
		"processed ones":  {false, 3, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newCluster(t, 1)
			b, state := c.open(nil, nil), new(connectortest.ChannelState)
			c.produce(0, "0", "1", "2")
			s := must(receiveAs(t, b, group, state, nil))(t)
			done(t, next(t, s, "0"), next(t, s, "1"), next(t, s, "2"))
			c.awaitOffset(3)
			if !tc.running {
				check(t, s.Close())
			}
			outage := c.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Err: kerr.NotLeaderForPartition, Count: -1})
			if tc.running { // the fetch that is already waiting must not get the records
				testkit.Eventually(t, "a fetch fails", func() bool { return outage.Hits() > 0 })
			}
			c.produce(0, "3", "4", "5", "6", "7", "8", "9")
			c.deleteBefore(tc.oldest)
			outage.Remove()
			if !tc.running {
				s = must(receiveAs(t, b, group, state, nil))(t)
			}
			if tc.oldest < 10 {
				next(t, s, fmt.Sprint(tc.oldest))
			}
			c.awaitOffset(tc.oldest)
			state.WantGap(t, tc.want)
		})
	}
}
