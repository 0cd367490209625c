package zatoapi

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"

	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/node/service"
)

// The names of the services.
const (
	Ping        = "zato.ping"
	Publish     = "zato.pubsub.publish"
	GetMessages = "zato.pubsub.get-messages"
	Subscribe   = "zato.pubsub.subscribe"
	Unsubscribe = "zato.pubsub.unsubscribe"
	Push        = "zato.pubsub.push"
	TopicV3     = "zato.pubsub.v3.topic"
	SubscribeV3 = "zato.pubsub.v3.subscribe"
)

// Services returns the module of the built-in services.
func Services(t *topics.Manager, s *security.Manager) service.Module {
	a := &restAPI{topics: t, security: s}
	rest := func(name, doc string, handle service4) service.Service {
		return builtin{service.Spec{Name: name, Doc: doc, Unparsed: true}, a.v4(handle)}
	}
	return service.Compiled(service.Builtin().Package(),
		builtin{service.Spec{Name: Ping, Doc: "Responds to Zato's health checks.", Unparsed: true}, ping},
		rest(Publish, "Publishes a message for a client of Zato's REST API.", a.publish),
		rest(GetMessages, "Returns and removes the messages of a client of Zato's REST API.", a.getMessages),
		rest(Subscribe, "Subscribes a client of Zato's REST API to a topic.", a.subscribe),
		rest(Unsubscribe, "Unsubscribes a client of Zato's REST API from a topic.", a.unsubscribe),
		builtin{service.Spec{Name: TopicV3, Doc: "Publishes and pulls messages for clients of Zato 3.", Unparsed: true}, a.v3(a.topicV3)},
		builtin{service.Spec{Name: SubscribeV3, Doc: "Subscribes and unsubscribes clients of Zato 3.", Unparsed: true}, a.v3(a.subscribeV3)},
		builtin{service.Spec{Name: Push, Doc: "Posts a topic's message to the connection in the channel's topic.push_to."}, a.push},
	)
}

type handler func(context.Context, *service.Call) ([]byte, error)

type builtin struct {
	spec   service.Spec
	handle handler
}

func (b builtin) Spec() service.Spec { return b.spec }

func (b builtin) Handle(ctx context.Context, c *service.Call) ([]byte, error) {
	return b.handle(ctx, c)
}

// object is a JSON object in a response.
type object = map[string]any

// respond sends body as JSON, whatever the client accepts.
func respond(c *service.Call, status int, body any) ([]byte, error) {
	out, err := json.Marshal(body)
	c.Reply.Status, c.Reply.ContentType, c.Reply.Raw = status, "application/json", out
	return out, err
}

// ping responds with the fields of all Zato versions.
func ping(_ context.Context, c *service.Call) ([]byte, error) {
	return respond(c, http.StatusOK, object{
		"is_ok": true, "cid": c.CID, "pong": "zato", "zato_ping_response": object{"pong": "zato"},
		"zato_env": object{"result": "ZATO_OK", "cid": c.CID, "details": ""},
	})
}

// push posts the message of a topic channel to an HTTP connection. Any status but 2xx is a failure that
// the channel retries, as Zato does.
func (a *restAPI) push(ctx context.Context, c *service.Call) ([]byte, error) {
	var connection string
	var settings map[string]string
	if c.Message != nil {
		connection, settings = a.topics.PushTarget(c.Message.Source)
	}
	if connection == "" {
		return nil, service.Errorf(http.StatusInternalServerError, service.CodeArguments, "%s must be the service of a topic channel that has topic.push_to", Push)
	}
	m := topics.Message{ID: c.Message.ID, CID: c.CID, Received: c.Message.Time, Body: c.Input}
	meta, err := json.Marshal(c.Message.Meta[topics.PushMeta]) // a dead letter holds it as plain JSON
	if err == nil {
		err = json.Unmarshal(meta, &m)
	}
	if err != nil {
		return nil, err
	}
	var body any = record(m)
	switch settings["push"] {
	case "v3":
		body = recordV3(m, c.Message.Source)
	case "v3-list":
		body = []object{recordV3(m, c.Message.Source)}
	}
	args, err := json.Marshal(object{"connection": connection, "method": cmp.Or(settings["method"], http.MethodPost), "json": body, "as": "base64"})
	if err != nil {
		return nil, err
	}
	out, err := c.Host(ctx, "http.request", args)
	if err != nil {
		return nil, err
	}
	var response struct{ Status int }
	if err := json.Unmarshal(out, &response); err != nil {
		return nil, err
	}
	if response.Status/100 != 2 {
		return nil, service.Errorf(http.StatusBadGateway, service.CodeOutgoing, "the connection %s responded with status %d", connection, response.Status)
	}
	return json.Marshal(object{"status": response.Status})
}
