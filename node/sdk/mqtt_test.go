package sdk_test

import (
	"reflect"
	"testing"
	"time"

	"signalbox.internal/node/sdk"
	"signalbox.internal/node/sdk/sdktest"
	"signalbox.internal/node/service"
)

func TestMQTT(t *testing.T) {
	respond, err := sdk.Func("plant.respond", func(c *sdk.Ctx, _ *struct{}) (*struct{}, error) {
		asked := c.MQTT()
		if asked == nil {
			return nil, sdk.Errorf(400, "no_message", "not an MQTT message")
		}
		return &struct{}{}, c.MQTTPublish("broker", sdk.MQTTMessage{
			Topic: asked.ResponseTopic, Text: asked.Topic, QoS: new(0), CorrelationData: asked.CorrelationData, Expires: time.Minute,
		})
	})
	if err != nil {
		t.Fatal(err)
	}
	var broker sdktest.MQTTBroker
	kit := sdktest.New(t, broker.Fakes(), respond)
	if err := kit.Invoke("plant.respond", struct{}{}, nil); err == nil {
		t.Error("a call without a message has MQTT metadata")
	}
	meta := map[string]any{"topic": "plant/a", "response_topic": "replies", "correlation_data": "AP8="}
	if err := kit.ByMessage(service.Message{Meta: map[string]any{"mqtt": meta}}).Invoke("plant.respond", struct{}{}, nil); err != nil {
		t.Fatal(err)
	}
	want := []sdktest.MQTTPublication{{Connection: "broker", MQTTMessage: sdk.MQTTMessage{
		Topic: "replies", Text: "plant/a", QoS: new(0), CorrelationData: []byte{0, 0xff}, Expires: time.Minute,
	}}}
	if got := broker.Published(); !reflect.DeepEqual(got, want) {
		t.Errorf("published %+v, want %+v", got, want)
	}
}
