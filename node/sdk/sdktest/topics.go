package sdktest

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync"

	"signalbox.internal/node/sdk"
	"signalbox.internal/node/service"
)

// Publication is a message that a service published.
type Publication struct {
	Topic string          `json:"topic"`
	Body  json.RawMessage `json:"body"`
	ID    string          `json:"id"`
	Key   string          `json:"key"`
	Delay string          `json:"delay"` // such as "10m0s"; empty without a delay
}

// Topics records what services publish. It accepts every topic and, like a node, ignores a
// message whose ID the topic has already accepted. The zero value is ready to use.
type Topics struct {
	mu        sync.Mutex
	published []Publication
}

// Fakes returns the fake of [sdk.Ctx.Publish].
func (t *Topics) Fakes() Fakes { return Fakes{"topic.publish": t.publish} }

// Published returns the accepted messages in their order.
func (t *Topics) Published() []Publication {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Clone(t.published)
}

func (t *Topics) publish(_ context.Context, _ *service.Call, args json.RawMessage) (any, error) {
	var p Publication
	if err := service.DecodeArgs("topic.publish", args, &p); err != nil {
		return nil, err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if p.ID != "" && slices.ContainsFunc(t.published, func(q Publication) bool { return q.Topic == p.Topic && q.ID == p.ID }) {
		return sdk.Published{ID: p.ID, Duplicate: true}, nil
	}
	t.published = append(t.published, p)
	return sdk.Published{ID: cmp.Or(p.ID, fmt.Sprintf("message-%d", len(t.published)))}, nil
}
