package sdktest

import (
	"context"
	"encoding/json"
	"slices"
	"sync"

	"signalbox.internal/node/sdk"
	"signalbox.internal/node/service"
)

// KafkaPublication is a record that a service published.
type KafkaPublication struct {
	Connection string `json:"connection"`
	sdk.KafkaRecord
}

// Kafka records what services publish through any Kafka connection. Records go to partition 0
// unless they name another. The zero value is ready to use.
type Kafka struct {
	mu        sync.Mutex
	published []KafkaPublication
	ends      map[sdk.KafkaPosition]int64 // by topic and partition
}

// Fakes returns the fake of [sdk.Ctx.KafkaPublish].
func (k *Kafka) Fakes() Fakes { return Fakes{"kafka.publish": k.publish} }

// Published returns the records in their order.
func (k *Kafka) Published() []KafkaPublication {
	k.mu.Lock()
	defer k.mu.Unlock()
	return slices.Clone(k.published)
}

func (k *Kafka) publish(_ context.Context, _ *service.Call, args json.RawMessage) (any, error) {
	var p KafkaPublication
	if err := service.DecodeArgs("kafka.publish", args, &p); err != nil {
		return nil, err
	}
	partition := sdk.KafkaPosition{Topic: p.Topic}
	if p.Partition != nil {
		partition.Partition = *p.Partition
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.ends == nil {
		k.ends = map[sdk.KafkaPosition]int64{}
	}
	at := partition
	at.Offset = k.ends[partition]
	k.ends[partition]++
	k.published = append(k.published, p)
	return at, nil
}
