package zatoapi

import (
	"context"
	"net/http"
	"slices"

	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/node/service"
)

// v3 adds authentication and the error format of Zato 3, which rejects unknown callers with 403.
func (a *restAPI) v3(handle func(context.Context, *request, string) (any, error)) handler {
	return func(ctx context.Context, c *service.Call) ([]byte, error) {
		var out any
		var topic string
		r, err := a.open(ctx, c)
		if err == nil {
			topic, err = r.topic()
		}
		if err == nil {
			out, err = handle(ctx, r, topic)
		}
		if err == nil {
			return respond(c, http.StatusOK, out)
		}
		status, details := failure(c, err)
		if status == http.StatusUnauthorized {
			status = http.StatusForbidden
		}
		return respond(c, status, object{"result": "Error", "cid": c.CID, "details": details})
	}
}

// topicV3 publishes with POST and pulls with PATCH.
func (a *restAPI) topicV3(ctx context.Context, r *request, topic string) (any, error) {
	switch r.HTTP.Method {
	case http.MethodPost:
		if n, _ := r.number("expiration"); n <= 0 { // the default, unlike in 4.1
			delete(r.fields, "expiration")
		}
		id, stored, err := a.store(ctx, r, topic, http.StatusForbidden)
		out := object{"msg_id": messageID(id)}
		if !stored {
			out["details"] = notStored
		}
		return out, err
	case http.MethodPatch:
		return a.pullV3(ctx, r.client, topic)
	}
	return nil, rejection(http.StatusMethodNotAllowed, "use POST to publish, or PATCH to get messages")
}

// pullV3 removes the oldest messages of a topic and returns them, the newest first.
func (a *restAPI) pullV3(ctx context.Context, client *topics.Client, topic string) ([]object, error) {
	if !client.Pulls(topic) {
		return nil, rejection(http.StatusBadRequest, "You are not subscribed to topic `%s`", topic)
	}
	pulled, err := a.topics.Pull(ctx, client, pullOf(topic, topics.MaxPull, 0, true))
	slices.Reverse(pulled.Messages)
	return convert(pulled.Messages, client.Name, recordV3), err
}

// subscribeV3 subscribes with POST and unsubscribes with DELETE.
func (a *restAPI) subscribeV3(ctx context.Context, r *request, topic string) (any, error) {
	switch method := r.text("delivery_method"); {
	case r.HTTP.Method != http.MethodPost && r.HTTP.Method != http.MethodDelete:
		return nil, rejection(http.StatusMethodNotAllowed, "use POST to subscribe, or DELETE to unsubscribe")
	case !r.client.MaySubscribe(topic):
		return nil, rejection(http.StatusForbidden, "Permission denied")
	case r.HTTP.Method == http.MethodDelete:
		return object{}, a.topics.Unsubscribe(ctx, r.change(topic))
	case method != "" && method != "pull":
		return nil, rejection(http.StatusBadRequest, "delivery_method must be pull")
	case r.client.Pulls(topic):
		return object{}, nil
	}
	return object{"sub_key": r.client.Name, "queue_depth": 0}, a.topics.Subscribe(ctx, r.change(topic))
}
