package zato

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"signalbox.internal/node/internal/traffic/zatoapi"
	"signalbox.internal/odb"
)

// builtin is a service that every Zato cluster has, with its replacement and its default channel.
type builtin struct {
	service       string
	theirs        []string
	channel, path string
	api           string // the clients that need the channel
}

// The groups of default channels.
const (
	apiPing = "ping"
	apiV3   = "3"
	apiV4   = "4"
)

func builtins() []builtin {
	return []builtin{
		{zatoapi.Ping, []string{"zato.ping", "pub.zato.ping", "demo.ping"}, "zato.ping", "/zato/ping", apiPing},
		{zatoapi.Publish, []string{"pubsub.rest.publish"}, "pubsub.rest.publish", "/pubsub/topic/{topic_name}", apiV4},
		{zatoapi.GetMessages, []string{"pubsub.rest.get-messages"}, "pubsub.rest.get-messages", "/pubsub/messages/get", apiV4},
		{zatoapi.Subscribe, []string{"pubsub.rest.subscribe"}, "pubsub.rest.subscribe", "/pubsub/subscribe/topic/{topic_name}", apiV4},
		{zatoapi.Unsubscribe, []string{"pubsub.rest.unsubscribe"}, "pubsub.rest.unsubscribe", "/pubsub/unsubscribe/topic/{topic_name}", apiV4},
		{zatoapi.TopicV3, []string{"zato.pubsub.pubapi.topic-service"}, "zato.pubsub.topic.topic_name", "/zato/pubsub/topic/{topic_name...}", apiV3},
		{zatoapi.SubscribeV3, []string{"zato.pubsub.pubapi.subscribe-service"}, "zato.pubsub.subscribe.topic.topic_name", "/zato/pubsub/subscribe/topic/{topic_name...}", apiV3},
		{service: zatoapi.Push, theirs: []string{zatoapi.Push}},
	}
}

// settings returns what a channel needs in order to call the service.
func (b builtin) settings() map[string]any {
	spec := map[string]any{"service": b.service}
	if b.api == apiV3 || b.api == apiV4 {
		maps.Copy(spec, map[string]any{"pass_authorization": true, "body": "json", "max_body": "4MiB"})
	}
	return spec
}

// callsBuiltin connects a channel or job to the replacement of Zato's service theirs, if it has one and the
// user has no service of that name.
func (c *converter) callsBuiltin(j *job, theirs string) bool {
	if j.o.typ.family == familySOAPChannel { // the replacements respond only with JSON
		return false
	}
	for _, b := range builtins() {
		if !slices.Contains(b.theirs, theirs) || theirs != b.service && c.current["service/"+theirs] != nil {
			continue
		}
		j.set("service", b.service)
		if path, ok := j.spec["path"].(string); ok {
			maps.Copy(j.spec, b.settings())
			if prefix, ok := strings.CutSuffix(path, "{topic_name}"); ok && b.api == apiV3 { // its names contain slashes
				j.set("path", prefix+"{topic_name...}")
			}
		}
		return true
	}
	return false
}

// addBuiltins adds the channels that Zato creates by default and exports omit, and the definitions of the
// built-in services that are called. It changes none that the cluster has.
func (c *converter) addBuiltins() {
	needed, called := map[string]bool{apiPing: c.cfg.Code != nil}, map[string]bool{}
	for _, j := range c.jobs {
		if j.left() {
			continue
		}
		called[scalarText(j.spec["service"])] = true
		if j.client != "" {
			old := j.o.typ.family == familyEndpoint || j.text("endpoint_name") != ""
			needed[apiV3], needed[apiV4] = needed[apiV3] || old, needed[apiV4] || !old
		}
	}
	var paths []string
	for _, b := range builtins() {
		if needed[b.api] && !c.routes(b) {
			spec := b.settings()
			spec["method"], spec["path"], spec["enabled"] = "ANY", b.path, !c.cfg.Disabled
			_ = c.add("channel", b.channel, spec, "") // the spec is valid
			called[b.service], paths = true, append(paths, b.path)
		}
		if called[b.service] && c.current["service/"+b.service] == nil {
			_ = c.add("service", b.service, map[string]any{"engine": "go"}, "") // likewise
		}
	}
	if len(paths) > 0 {
		c.notes = append(c.notes, "Zato's default channels are added: "+strings.Join(paths, ", ")+".")
	}
}

// routes reports whether the files or the cluster already use the name or the path of a default channel. A
// channel that is disabled or was skipped counts, because the default could be less protected.
func (c *converter) routes(b builtin) bool {
	route := func(path string) string { return lastParam.ReplaceAllString(path, "{}") }
	for _, d := range c.cfg.Current {
		var spec struct{ Path string }
		if d.Kind == "channel" && json.Unmarshal(d.Plain(), &spec) == nil && (d.Name == b.channel || route(spec.Path) == route(b.path)) {
			return true
		}
	}
	return slices.ContainsFunc(c.jobs, func(j *job) bool {
		return j.o.typ.kind == "channel" && (j.as == b.channel || route(j.text("url_path")) == route(b.path))
	})
}

// add adds a definition that does not correspond to one object, unless it is invalid.
func (c *converter) add(kind, name string, spec map[string]any, from string) error {
	raw, err := json.Marshal(spec)
	if err == nil {
		_, err = odb.Decode(kind, raw)
	}
	if err == nil {
		c.added = append(c.added, odb.Document{Kind: kind, Name: name, Spec: raw, From: cmp.Or(from, "Zato's defaults")})
	}
	return err
}
