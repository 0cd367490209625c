package zato

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/internal/importer"
	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/odb"
)

const kindClient = "pubsub"

func permissionAttributes() []attribute {
	return slices.Concat(
		mapped("security", "security"),
		guarding(formed(isTexts, mapped("publish", "pub"))),
		guarding(formed(isTexts, mapped("subscribe", "sub"))),
	)
}

// pullAttributes are those of a subscription, except that no delivery is retried.
func pullAttributes() []attribute {
	retries := []string{"max_retry_time", "delivery_max_retry"}
	others := slices.DeleteFunc(subscriptionAttributes(), func(a attribute) bool { return slices.Contains(retries, a.name) })
	return append(others, harmless("the client pulls its messages", retries...)...)
}

func endpointAttributes() []attribute {
	return slices.Concat(
		harmless("copied to the subscriptions that name this endpoint", "service_name", "service"),
		harmless("an endpoint of type rest becomes a pubsub client; services need none", "endpoint_type"),
		mapped("security", "security_name", "sec_name"),
		guarding(formed(isTexts, mapped("publish, subscribe", "topic_patterns"))),
		mapped("publish, subscribe", "role"),
		harmless("not needed", "service_id", "security_id", "ws_channel_id"),
	)
}

// prepareClients gives pull subscriptions a type of their own, and names them and the permissions, which have
// no names in Zato.
func (in *Input) prepareClients() {
	seen := map[string]int{}
	for _, o := range in.objects {
		pulled := o.first("delivery_type") == "pull" || o.first("delivery_method") == "pull" && !o.isServiceEndpoint()
		if o.typ.family == familySubscription && pulled {
			o.typ = &objectType{family: familyPull, attrs: pullAttributes}
		}
		if f := o.typ.family; f == familyPull || f == familyPermission {
			name := cmp.Or(o.first("name", "security", "endpoint_name"), o.section)
			key := o.section + "/" + name
			if seen[key]++; seen[key] > 1 {
				name = fmt.Sprintf("%s (%d)", name, seen[key])
			}
			o.attrs["name"] = name
		}
	}
}

// client collects the permissions and pull subscriptions of one credential.
type client struct {
	name, credential string
	jobs             []*job
	lists            map[string][]string // by field; the fields that the files do not mention keep their values
	endpoint         *job                // nil unless it is a client of Zato 3
}

func (cl *client) add(field string, values ...string) {
	list := append([]string{}, cl.lists[field]...)
	for _, value := range values {
		if !slices.Contains(list, value) {
			list = append(list, value)
		}
	}
	cl.lists[field] = list
}

func (c *converter) collectClients() (all []*client) {
	byCredential := map[string]*client{}
	for _, family := range []family{familyEndpoint, familyPermission, familyPull} {
		for _, j := range c.jobs {
			if j.o.typ.family != family || j.left() || family == familyEndpoint && j.o.isServiceEndpoint() {
				continue
			}
			credential := c.credentialOfClient(j)
			if j.left() {
				continue
			}
			if byCredential[credential] == nil {
				byCredential[credential] = &client{name: credential, credential: credential, lists: map[string][]string{}}
				all = append(all, byCredential[credential])
			}
			byCredential[credential].include(j)
		}
	}
	return all
}

// credentialOfClient returns the credential of an endpoint, a permission or a pull subscription, or skips the object.
func (c *converter) credentialOfClient(j *job) string {
	name := j.text("security", "security_name", "sec_name")
	if endpoint := c.find(familyEndpoint, j.text("endpoint_name")); endpoint != nil && endpoint.left() {
		j.leave(endpoint.remedy, "its endpoint was skipped: %s", endpoint.reason)
	} else if endpoint != nil {
		name = endpoint.text("security_name", "sec_name")
	}
	switch s := c.find(familySecurity, name); {
	case j.o.typ.family == familyEndpoint && j.text("endpoint_type") != "rest":
		j.leave("use a REST client or a topic channel", "only endpoints of type rest, service and srv are supported")
	case j.o.typ.family == familyPull && j.spec["enabled"] == false:
		j.leave("set is_active to true and import again", "it is disabled")
	case noSecurity(name):
		j.leave("add its credential or its pubsub_endpoint to the files and import again", "it has no credential")
	case s != nil && !s.left() && s.spec["type"] != "basic":
		j.leave("use a credential of type basic_auth", "pub/sub clients authenticate with HTTP Basic, but its credential %s has another type", shownName(name))
	}
	return c.demanded(j, name)
}

func (cl *client) include(j *job) {
	cl.jobs = append(cl.jobs, j)
	active := j.spec["enabled"] != false
	switch j.o.typ.family {
	case familyEndpoint:
		cl.name, cl.endpoint = cmp.Or(importer.CleanName(j.o.name), cl.name), j
		for field, role := range map[string]string{"publish": "pub", "subscribe": "sub"} {
			cl.add(field)
			for _, line := range texts(j.o.attrs["topic_patterns"]) {
				if pattern, ok := strings.CutPrefix(line, role+"="); ok && strings.Contains(cmp.Or(j.text("role"), role), role) {
					cl.add(field, strings.TrimSpace(pattern))
				}
			}
		}
	case familyPermission:
		for field, attr := range map[string]string{"publish": "pub", "subscribe": "sub"} {
			if cl.add(field); active {
				cl.add(field, texts(j.o.attrs[attr])...)
			}
		}
	default:
		cl.add("topics", j.o.topics()...)
		if j.o.paused() {
			j.note("is_delivery_active", "a pull subscription cannot be paused; set enabled=false on its pubsub client")
		}
		if beyond := slices.DeleteFunc(j.o.topics(), func(t string) bool { return topics.Matches(cl.lists["subscribe"], t) }); len(beyond) > 0 {
			j.note("topic_list", "as in Zato, it receives %s although no permission matches", shownName(strings.Join(beyond, ", ")))
		}
	}
}

// addClient adds the definition of a client. open says for each topic in the files whether it accepts messages.
// What the files do not mention is retained, such as the subscriptions that the client has made itself.
func (c *converter) addClient(cl *client, open map[string]bool) {
	spec, stored := map[string]any{}, &odb.PubSubSpec{}
	for _, d := range c.cfg.Current {
		if d.Kind != kindClient {
			continue
		}
		other, _ := odb.Decode(d.Kind, d.Plain()) //nolint:errcheck // the cluster has validated it
		switch other, ok := other.(*odb.PubSubSpec); {
		case ok && other.Security == cl.credential:
			cl.name, stored = d.Name, other
			_ = json.Unmarshal(d.Plain(), &spec) // it was just decoded
		case d.Name == cl.name:
			cl.name = importer.CleanName(cl.name + "-" + importer.Digest(cl.credential))
		}
	}
	cl.add("deny_publish", slices.DeleteFunc(stored.DenyPublish, func(topic string) bool { return open[topic] })...)
	for _, topic := range sortedKeys(open) {
		switch publish := cl.lists["publish"]; {
		case !topics.Matches(publish, topic):
		case !open[topic]:
			cl.add("deny_publish", topic)
		case !topics.ReachesChannels(publish, topic) && !sharesName(topic, open):
			cl.add("publish", topic)
		}
	}
	for field, list := range cl.lists {
		if delete(spec, field); len(list) > 0 {
			spec[field] = list
		}
	}
	spec["security"] = cl.credential
	if cl.endpoint != nil && cl.endpoint.spec["enabled"] == false {
		spec["enabled"] = false
	}
	err := c.add(kindClient, cl.name, spec, place(cl.jobs[0].o.file, cl.jobs[0].o.line))
	for _, j := range cl.jobs {
		j.client = cl.name
		if err != nil {
			j.leave("correct it in the file and import again", "the resulting definition is invalid: %s", importer.Reasons(err))
		}
	}
}

// sharesName reports whether channels subscribe to topic and to another key of all under the same name.
func sharesName(topic string, all map[string]bool) bool {
	name := importer.CleanName(topic)
	for other := range all {
		if other != topic && importer.CleanName(other) == name {
			return true
		}
	}
	return false
}
