package kafka_test

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/odb"
)

func TestBalancers(t *testing.T) {
	t.Parallel()
	for _, other := range []kgo.GroupBalancer{kgo.RangeBalancer(), kgo.RoundRobinBalancer(), kgo.StickyBalancer()} {
		t.Run(other.ProtocolName(), func(t *testing.T) {
			t.Parallel()
			c := newCluster(t, 1)
			member := c.client(kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic), kgo.Balancers(other), kgo.DisableAutoCommit())
			testkit.Eventually(t, "the other client has joined", func() bool { _, generation := member.GroupMetadata(); return generation > 0 })
			b := c.open(nil, nil)
			_, err := tryNext(t, must(receive(t, b, nil))(t))
			wantError(t, err, "do not support cooperative-sticky, so set kafka.balancer")

			s := must(receive(t, b, spec{"balancer": other.ProtocolName()}))(t)
			testkit.Eventually(t, "the channel has joined", func() bool { return len(c.GroupInfo(group).Members) == 2 })
			member.Close()
			c.produce(0, "a")
			done(t, next(t, s, "a"))
		})
	}
}

func TestSchemaRegistryPrefix(t *testing.T) {
	t.Parallel()
	const framed, avro = "\x00\x00\x00\x01\x02" + `{"a":1}`, "\x00\x00\x00\x01\x02\x06abc"
	c := newCluster(t, 1)
	b := c.open(nil, nil)
	c.produce(0, framed, avro, "\x00", `    "a"`)
	for body, first := range map[string]string{"auto": `258 {"a":1}`, "json": `258 {"a":1}`, "binary": "<nil> " + framed} {
		snapshot := connectortest.Snapshot(t, connectortest.Specs{"channel/" + body: text(spec{
			"transport": "kafka", "connection": "broker", "service": "any", "body": body, "kafka": spec{"topics": []string{topic}, "from": "oldest"},
		})})
		s, release, err := b.Receive(t.Context(), new(connectortest.ChannelState).Subscription(odb.Each[*odb.ChannelSpec](snapshot)[0]))
		check(t, err)
		t.Cleanup(func() { _ = s.Close(); release() })
		for _, want := range []string{first, "<nil> " + avro, "<nil> \x00", `<nil>     "a"`} {
			d := must(tryNext(t, s.(source)))(t)
			if got := fmt.Sprintf("%v %s", d.Meta["kafka"].(spec)["schema_id"], d.Body); got != want {
				t.Errorf("body=%s: got %q, want %q", body, got, want)
			}
		}
	}
}

// The broker rejects compressed batches as Azure Event Hubs does.
func TestUnsupportedCompression(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	c.ControlKey(int16(kmsg.Produce), func(r kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		sent, response := r.(*kmsg.ProduceRequest).Topics[0], r.ResponseKind().(*kmsg.ProduceResponse)
		response.Topics = []kmsg.ProduceResponseTopic{{
			Topic: sent.Topic, TopicID: sent.TopicID, Partitions: []kmsg.ProduceResponseTopicPartition{{ErrorCode: kerr.UnsupportedForMessageFormat.Code}},
		}}
		var batch kmsg.RecordBatch
		return response, nil, batch.ReadFrom(sent.Partitions[0].Records) != nil || batch.Attributes&7 != 0
	})
	compressible := record(fmt.Sprintf(`"text":"%01000d"`, 0))
	c.open(nil, nil).Refused("kafka.publish", compressible, "outgoing_failed", "set kafka.compression to none")
	c.open(nil, spec{"compression": "none"}).Must("kafka.publish", compressible)
}

func TestInvalidSASLExtensions(t *testing.T) {
	t.Parallel()
	for _, extensions := range []spec{{"auth": "a"}, {"a=b": "a"}, {"a1": "a"}, {"a": ""}, {"a": "b\x01c"}} {
		_, err := odb.Decode("outgoing", []byte(text(spec{
			"type": "kafka", "security": "login", "kafka": spec{"brokers": []string{"a:1"}, "sasl": "oauth", "sasl_extensions": extensions},
		})))
		wantError(t, err, "sasl_extensions")
	}
}
