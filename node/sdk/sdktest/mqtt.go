package sdktest

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/sdk"
	"signalbox.internal/node/service"
)

// MQTTPublication is a message that a service published to an MQTT broker.
type MQTTPublication struct {
	Connection string `json:"connection"`
	sdk.MQTTMessage
}

// MQTTBroker records what services publish. The zero value is ready to use.
type MQTTBroker struct {
	mu        sync.Mutex
	published []MQTTPublication
}

// Fakes returns the fake of [sdk.Ctx.MQTTPublish].
func (b *MQTTBroker) Fakes() Fakes { return Fakes{"mqtt.publish": b.publish} }

// Published returns the messages in their order.
func (b *MQTTBroker) Published() []MQTTPublication {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.published)
}

func (b *MQTTBroker) publish(_ context.Context, _ *service.Call, args json.RawMessage) (any, error) {
	var p struct {
		MQTTPublication
		ExpiresMS int64 `json:"expires_ms"`
	}
	if err := service.DecodeArgs("mqtt.publish", args, &p); err != nil {
		return nil, err
	}
	p.Expires = time.Duration(p.ExpiresMS) * time.Millisecond
	b.mu.Lock()
	defer b.mu.Unlock()
	b.published = append(b.published, p.MQTTPublication)
	return struct{}{}, nil
}
