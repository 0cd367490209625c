package sdk_test

import (
	"maps"
	"testing"

	"signalbox.internal/node/sdk"
	"signalbox.internal/node/sdk/sdktest"
	"signalbox.internal/node/service"
)

func TestBrokerFakes(t *testing.T) {
	type result struct {
		Price  string `json:"price"`
		Offset int64  `json:"offset"`
	}
	bridge, err := sdk.Func("orders.bridge", func(c *sdk.Ctx, _ *struct{}) (*result, error) {
		if c.Kafka() != nil {
			t.Error("an AMQP message has Kafka metadata")
		}
		id, err := c.AMQPPublish("rabbit", sdk.AMQPMessage{RoutingKey: c.AMQP().RoutingKey, Text: "seen"})
		if err != nil {
			return nil, err
		}
		reply, err := c.AMQPCall("rabbit", sdk.AMQPMessage{RoutingKey: "prices"}, 0)
		if err != nil {
			return nil, err
		}
		at, err := c.KafkaPublish("events", sdk.KafkaRecord{Topic: "orders", Key: id, JSON: reply.JSON})
		return &result{string(reply.JSON), at.Offset}, err
	})
	if err != nil {
		t.Fatal(err)
	}
	rabbit := &sdktest.AMQP{Reply: func(sdktest.AMQPPublication) (sdk.AMQPReply, error) { return sdk.AMQPReply{JSON: []byte("7")}, nil }}
	kafka, fakes := &sdktest.Kafka{}, rabbit.Fakes()
	maps.Copy(fakes, kafka.Fakes())
	kit := sdktest.New(t, fakes, bridge).ByMessage(service.Message{Meta: map[string]any{"amqp": sdk.AMQPInfo{RoutingKey: "orders.new"}}})
	for offset := range int64(2) {
		var got result
		if err := kit.Invoke("orders.bridge", struct{}{}, &got); err != nil || got.Price != "7" || got.Offset != offset {
			t.Fatalf("got %+v, %v; want price 7 at offset %d", got, err, offset)
		}
	}
	if got := rabbit.Published(); len(got) != 4 || got[0].RoutingKey != "orders.new" || got[0].Connection != "rabbit" {
		t.Errorf("AMQP messages: %+v", got)
	}
	if got := kafka.Published(); len(got) != 2 || got[0].Key != "message-1" {
		t.Errorf("Kafka records: %+v", got)
	}
}
