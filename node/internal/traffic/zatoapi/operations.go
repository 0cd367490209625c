package zatoapi

import (
	"context"
	"encoding/json"
	"net/http"

	"signalbox.internal/node/internal/platform/safename"
	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/node/library/effect"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// arguments are those of all operations. A subscription key is the name of a pubsub definition.
type arguments struct {
	SubKey      string `json:"sub_key"`
	Topic       string `json:"topic"`
	Create      bool   `json:"create"` // pubsub.subscribe creates a missing client
	MaxMessages uint16 `json:"max_messages"`
	MaxLen      int32  `json:"max_len"`

	change topics.SubscriptionChange
	client *topics.Client
}

// Effects declares what the operations of the Zato shim do.
var Effects = effect.Declarations{
	"pubsub": effect.Writes,
}

// Operations returns the host operations behind self.pubsub in the Zato shim. Services are trusted, so
// patterns do not restrict them.
//
//	pubsub.subscribe    {sub_key, topic, create}         → null
//	pubsub.unsubscribe  {sub_key, topic}                 → null
//	pubsub.peek         {sub_key, max_messages, max_len} → Zato 4.1's messages, which stay stored
//	pubsub.pull         {sub_key, topic}                 → Zato 3's messages, which are removed
func Operations(t *topics.Manager) map[string]service.Operation {
	api, all := &restAPI{topics: t}, map[string]service.Operation{}
	add := func(op string, do func(context.Context, *arguments) (any, error)) {
		all[op] = func(ctx context.Context, c *service.Call, raw json.RawMessage) (any, error) {
			a, err := api.decode(ctx, c, op, raw)
			if err != nil {
				return nil, err
			}
			return do(ctx, a)
		}
	}
	add("pubsub.subscribe", func(ctx context.Context, a *arguments) (any, error) { return nil, t.Subscribe(ctx, a.change) })
	add("pubsub.unsubscribe", func(ctx context.Context, a *arguments) (any, error) { return nil, t.Unsubscribe(ctx, a.change) })
	add("pubsub.pull", func(ctx context.Context, a *arguments) (any, error) { return api.pullV3(ctx, a.client, a.Topic) })
	add("pubsub.peek", func(ctx context.Context, a *arguments) (any, error) {
		pulled, err := t.Pull(ctx, a.client, pullOf("", int(a.MaxMessages), int(max(a.MaxLen, 0)), false))
		return convert(pulled.Messages, "", func(m topics.Message, _ string) object { return record(m) }), err
	})
	return all
}

// decode validates the arguments of op and finds their client.
func (a *restAPI) decode(ctx context.Context, c *service.Call, op string, raw json.RawMessage) (*arguments, error) {
	var in arguments
	if err := service.DecodeArgs(op, raw, &in); err != nil {
		return nil, err
	}
	method := op // as the service called it
	if op == "pubsub.peek" || op == "pubsub.pull" {
		method = "pubsub.get_messages"
	}
	invalid := func(format string, args ...any) error {
		return service.Errorf(http.StatusInternalServerError, service.CodeArguments, method+": "+format, args...)
	}
	if err := checkTopic(in.Topic); err != nil && op != "pubsub.peek" {
		return nil, invalid("%s", service.AsError(err).Message)
	}
	if err := odb.CheckName(in.SubKey); err != nil {
		if in.SubKey = safename.From(in.SubKey); in.SubKey == "" {
			return nil, invalid("the subscription key must contain a letter or a digit")
		}
	}
	if err := a.topics.Sync(ctx); err != nil {
		return nil, err
	}
	in.client = a.topics.Client(in.SubKey)
	in.change = topics.SubscriptionChange{Client: in.SubKey, Topic: in.Topic, Trusted: true, By: odb.Actor{Name: "service " + c.Service, Source: "pubsub"}}
	switch optional := op == "pubsub.unsubscribe" || op == "pubsub.subscribe" && in.Create; {
	case in.client == nil && !optional:
		return nil, invalid("the pub/sub client %s does not exist; subscribe first, or run signalbox create pubsub NAME", in.SubKey)
	case in.client != nil && !in.client.S.Enabled:
		return nil, invalid("the pub/sub client %s is disabled", in.SubKey)
	}
	return &in, nil
}
