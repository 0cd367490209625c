package zatoapi

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"math"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

const (
	maxTopicName = 200
	maxProperty  = 1000 // bytes of correl_id and similar fields
)

type restAPI struct {
	topics   *topics.Manager
	security *security.Manager
}

// request is an authenticated call of the REST API.
type request struct {
	*service.Call
	client *topics.Client
	user   string
	fields map[string]json.RawMessage
}

// rejection returns an error whose status and message are sent to the client.
func rejection(status int, format string, args ...any) error {
	return service.Errorf(status, service.CodeInvalid, format, args...)
}

// failure returns the status and the text that a client receives for err. The text never names other clients.
func failure(c *service.Call, err error) (int, string) {
	e := service.AsError(err)
	switch {
	case e.HTTPStatus() == http.StatusUnauthorized:
		c.Reply.Header = http.Header{"Www-Authenticate": {`Basic realm="pubsub"`}}
	case e.Code == topics.CodeFull:
		return e.HTTPStatus(), "the message was not stored because a backlog is full; try again later"
	case e.Code == service.CodeArguments: // they come from the request
		return http.StatusBadRequest, e.Message
	case e.HTTPStatus() == http.StatusInternalServerError:
		return e.HTTPStatus(), "internal error"
	}
	return e.HTTPStatus(), e.Message
}

// open authenticates a call and parses its input.
func (a *restAPI) open(ctx context.Context, c *service.Call) (*request, error) {
	if c.HTTP == nil || c.HTTP.Header.Get("Authorization") == "" {
		return nil, rejection(http.StatusUnauthorized, "Authentication required")
	}
	r := &request{Call: c}
	// The first check keeps strangers from causing reads of the ODB. The second one uses the latest permissions.
	if err := a.authenticate(r); err != nil {
		return nil, err
	}
	if err := a.topics.Sync(ctx); err != nil {
		return nil, err
	}
	if err := a.authenticate(r); err != nil {
		return nil, err
	}
	if c.Exchange != nil {
		c.Exchange.Security, c.Exchange.User = r.client.S.Security, r.user
	}
	if c.HTTP.Method == http.MethodHead { // the response has no body, so pulled messages would be lost
		return nil, rejection(http.StatusMethodNotAllowed, "HEAD is not allowed; use POST")
	}
	return r, r.parse()
}

func (a *restAPI) authenticate(r *request) (err error) {
	r.client, err = a.topics.Identify(func(credentials []string) (string, error) {
		id, err := a.security.Authenticate(&http.Request{Header: r.HTTP.Header, URL: &url.URL{}}, credentials)
		if err != nil {
			return "", err
		}
		r.user = id.Name
		return id.Security, nil
	})
	if refusal, ok := errors.AsType[*security.Refusal](err); ok && refusal.Status == http.StatusServiceUnavailable {
		return rejection(refusal.Status, "%s", refusal.Detail)
	}
	if err != nil || r.client == nil {
		return rejection(http.StatusUnauthorized, "Invalid credentials")
	}
	return nil
}

// parse reads the fields of the body. As in Zato, the query overrides the body, and the path overrides both.
func (r *request) parse() error {
	if body := string(r.Input); body != `""` && body != "" && json.Unmarshal(r.Input, &r.fields) != nil {
		return rejection(http.StatusBadRequest, "Invalid input: the body must be a JSON object")
	}
	if r.fields == nil {
		r.fields = map[string]json.RawMessage{}
	}
	for name, values := range r.HTTP.Query {
		r.fields[name], _ = json.Marshal(values[0]) //nolint:errcheck // a string
	}
	return nil
}

// text returns a field as text; it is empty if the field is absent or null.
func (r *request) text(name string) string {
	var text string
	if raw := r.fields[name]; json.Unmarshal(raw, &text) != nil {
		return string(raw)
	}
	return text
}

// number returns a numeric field without its fraction.
func (r *request) number(name string) (n int, ok bool) {
	f, err := strconv.ParseFloat(strings.TrimSpace(r.text(name)), 64)
	return int(max(min(f, 1<<31-1), -1<<31)), err == nil && !math.IsNaN(f)
}

func (r *request) topic() (string, error) {
	topic := cmp.Or(r.HTTP.Params["topic_name"], r.text("topic_name"))
	return topic, checkTopic(topic)
}

func checkTopic(topic string) error {
	switch {
	case topic == "" || len(topic) > maxTopicName:
		return rejection(http.StatusBadRequest, "the topic name must have 1 to %d bytes", maxTopicName)
	case topic != strings.TrimSpace(topic) || !utf8.ValidString(topic) || strings.ContainsFunc(topic, unicode.IsControl):
		return rejection(http.StatusBadRequest, "the topic name must be UTF-8 without control characters or surrounding spaces")
	case !topics.IsExternal(topic):
		return rejection(http.StatusBadRequest, "the topic name is reserved, or has no letter or digit")
	}
	return nil
}

// change describes the client's subscription to topic.
func (r *request) change(topic string) topics.SubscriptionChange {
	return topics.SubscriptionChange{Client: r.client.Name, Topic: topic, By: odb.Actor{Name: "client " + r.client.Name, Source: "pubsub", Addr: r.HTTP.Remote}}
}

// store checks the client's permission and publishes the request's message. denied is the status for a missing
// permission. As in Zato, a topic without subscriptions accepts the message without storing it.
func (a *restAPI) store(ctx context.Context, r *request, topic string, denied int) (id string, stored bool, err error) {
	data := r.fields["data"]
	switch allowed, exception := r.client.MayPublish(topic); {
	case !allowed:
		return "", false, rejection(denied, "Permission denied")
	case exception:
		return "", false, rejection(http.StatusForbidden, "Topic %s is inactive", topic)
	case data == nil || string(data) == "null":
		return "", false, rejection(http.StatusBadRequest, "Invalid input: 'data' element missing")
	}
	p := topics.Properties{
		Topic: topic, Publisher: r.user, CorrelID: cmp.Or(r.text("correl_id"), r.CID),
		InReplyTo: r.text("in_reply_to"), ExtClientID: r.text("ext_client_id"), PubTime: r.text("pub_time"),
	}
	if max(len(p.CorrelID), len(p.InReplyTo), len(p.ExtClientID)) > maxProperty {
		return "", false, rejection(http.StatusBadRequest, "correl_id, in_reply_to and ext_client_id can have at most %d bytes each", maxProperty)
	}
	if _, ok := parseTime(p.PubTime); !ok && p.PubTime != "" {
		return "", false, rejection(http.StatusBadRequest, "pub_time must be an ISO 8601 timestamp, such as 2026-01-31T12:00:00+00:00")
	}
	if n, ok := r.number("priority"); ok {
		p.Priority = &n
	}
	if n, ok := r.number("expiration"); ok {
		p.Expiration = int64(max(n, 1))
	}
	out, err := a.topics.PublishFor(ctx, r.Call, r.client, data, p)
	if err != nil && service.AsError(err).Code == topics.CodeNoSubscription {
		return odb.NewID(), false, nil
	}
	return out.ID, err == nil, err
}
