package zatoapi

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"net/http"
	"strings"
	"unicode"

	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/node/service"
)

const defaultMaxMessages = 50

const notStored = "the topic has no subscription, so the message was not stored"

// service4 handles a request of Zato 4.1's API, and returns the fields that are specific to its response.
type service4 func(context.Context, *request) (object, error)

// v4 adds authentication and the fields that all responses have.
func (a *restAPI) v4(handle service4) handler {
	return func(ctx context.Context, c *service.Call) ([]byte, error) {
		var out object
		r, err := a.open(ctx, c)
		if err == nil {
			out, err = handle(ctx, r)
		}
		status := http.StatusOK
		if err != nil {
			out = object{}
			status, out["details"] = failure(c, err)
		}
		out["is_ok"], out["cid"], out["status"] = err == nil, c.CID, fmt.Sprintf("%d %s", status, http.StatusText(status))
		return respond(c, status, out)
	}
}

// topicV4 applies the restrictions that Zato 4.1 adds.
func (r *request) topicV4() (string, error) {
	topic, err := r.topic()
	if err == nil && strings.ContainsFunc(topic, func(r rune) bool { return r == '#' || r > unicode.MaxASCII }) {
		err = rejection(http.StatusBadRequest, "the topic name must be ASCII without #")
	}
	return topic, err
}

func (a *restAPI) publish(ctx context.Context, r *request) (object, error) {
	topic, err := r.topicV4()
	if err != nil {
		return nil, err
	}
	id, stored, err := a.store(ctx, r, strings.ToLower(topic), http.StatusUnauthorized)
	out := object{"msg_id": messageID(id)}
	if !stored {
		out["details"] = notStored
	}
	return out, err
}

func (a *restAPI) getMessages(ctx context.Context, r *request) (object, error) {
	if !r.client.Pulls("") {
		return nil, rejection(http.StatusUnauthorized, "No subscription found for user")
	}
	var limits [2]int
	for i, name := range []string{"max_messages", "max_len"} {
		var ok bool
		if limits[i], ok = r.number(name); r.text(name) != "" && (!ok || limits[i] < 0) {
			return nil, rejection(http.StatusBadRequest, "%s must be a positive number", name)
		}
	}
	pulled, err := a.topics.Pull(ctx, r.client, pullOf("", limits[0], limits[1], true))
	if err != nil {
		return nil, err
	}
	out := object{"message_count": len(pulled.Messages), "messages": convert(pulled.Messages, r.client.Name, envelope)}
	if pulled.Blocked > 0 {
		out["details"] = fmt.Sprintf("the next message has %d bytes, which exceeds max_len", pulled.Blocked)
	}
	return out, nil
}

// pullOf applies the defaults to limits that are 0. The window of a pull bounds its size in any case.
func pullOf(topic string, maxMessages, maxLen int, remove bool) topics.Pull {
	return topics.Pull{
		Topic: topic, MaxMessages: min(cmp.Or(maxMessages, defaultMaxMessages), topics.MaxPull), MaxSize: cmp.Or(maxLen, math.MaxInt32), Remove: remove,
		Size: func(m topics.Message) int { return size(serialized(m)) },
	}
}

func (a *restAPI) subscribe(ctx context.Context, r *request) (object, error) {
	topic, err := r.topicV4()
	if err != nil {
		return nil, err
	}
	if !r.client.MaySubscribe(topic) {
		return nil, rejection(http.StatusUnauthorized, "Permission denied")
	}
	return object{"sub_key": r.client.Name}, a.topics.Subscribe(ctx, r.change(topic))
}

func (a *restAPI) unsubscribe(ctx context.Context, r *request) (object, error) {
	topic, err := r.topicV4()
	if err != nil {
		return nil, err
	}
	return object{}, a.topics.Unsubscribe(ctx, r.change(topic))
}
