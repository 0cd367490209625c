package zato

import (
	"cmp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/importer"
	"signalbox.internal/node/internal/traffic/zatoapi"
)

// pushAttempts makes a URL's failures last about a day before a message becomes a dead letter.
const pushAttempts = 300

func topicAttributes() []attribute {
	return slices.Concat(
		noted(isSet, "topics have no hooks", "hook_service_name", "hook_service_id"),
		barred(not("builtin"), "topics cannot be stored in an AMQP broker", "backend_type"),
		harmless("every topic is durable; limits are set on its subscriptions", "has_gd", "max_depth", "max_depth_gd", "max_depth_non_gd", "depth_check_freq", "is_api_sub_allowed",
			"pub_buffer_size_gd", "task_sync_interval", "task_delivery_interval", "limit_retention", "limit_message_expiry", "limit_sub_inactivity", "on_no_subs_pub", "is_audit_log_active"),
	)
}

func subscriptionAttributes() []attribute {
	return slices.Concat(
		formed(isTexts, mapped("topic.name, or topics of a pubsub client", "topic_list", "topic_list_json", "topic_name")),
		mapped("service", "push_service", "push_service_name", "service", "service_name", "endpoint_name"),
		mapped("topic.push_to", "push_rest_endpoint", "rest_connection"),
		mapped("zato.method", "rest_method", "out_http_method"),
		mapped("zato.push", "wrap_one_msg_in_list", "delivery_batch_size"),
		formed(isTruth, mapped("enabled", "is_delivery_active")),
		noted(isSet, "a message becomes a dead letter after its last attempt; set attempts and max_wait", "max_retry_time", "delivery_max_retry"),
		harmless("a pull subscription becomes part of its credential's pubsub client", "delivery_type", "delivery_method", "security"),
		harmless("not needed", "push_type", "sub_key", "delivery_server", "endpoint_type"),
	)
}

// subscription creates the channel of a subscription that pushes one topic.
func (c *converter) subscription(j *job) {
	name, connection := j.text("push_service", "push_service_name", "service", "service_name"), j.text("push_rest_endpoint")
	switch {
	case connection != "":
		name = zatoapi.Push
		c.pushTo(j, connection)
	case j.text("rest_connection") != "" && !j.o.isServiceEndpoint():
		name = zatoapi.Push
		c.pushTo(j, j.text("rest_connection"))
		j.pushAsV3()
	case name == "" && j.o.isServiceEndpoint():
		j.leave("add the endpoint with its service_name to the files and import again", "the service of its endpoint %s is not in the files", shownName(j.text("endpoint_name")))
	case name == "":
		j.leave("add push_service or push_rest_endpoint, or set delivery_type to pull", "it neither is pulled nor delivers to a service or a REST connection")
	}
	j.o.attrs["service"] = name
	c.source(j, "topic")
	if j.text("push_service", "push_service_name") != "" && connection == "" {
		c.deliverAsText(j)
	}
	j.set("topic.name", importer.CleanName(j.text("topic_name")))
	if j.o.paused() {
		j.set("enabled", false)
	}
}

func (o *object) paused() bool {
	active, ok := truth(o.attrs["is_delivery_active"])
	return ok && !active
}

func (c *converter) pushTo(j *job, connection string) {
	as := importer.CleanName(connection)
	switch rest := c.find(familyREST, connection); {
	case rest != nil && rest.left():
		j.leave(rest.remedy, "its connection was skipped: %s", rest.reason)
	case rest != nil:
		as = rest.as
	case !c.exists("outgoing", as):
		j.leave("add it to the files and import again", "its connection %s is not in the files or the cluster", shownName(connection))
	}
	j.set("topic.push_to", as)
	j.set("attempts", pushAttempts)
	j.set("max_body", "4MiB")
}

// pushAsV3 selects the format of Zato 3, which sends a list unless the subscription has batches of one
// message and disables wrapping.
func (j *job) pushAsV3() {
	wrap, stated := truth(j.o.attrs["wrap_one_msg_in_list"])
	if size, _ := integer(j.o.attrs["delivery_batch_size"]); size == 1 && stated && !wrap {
		j.set("zato.push", "v3")
	} else {
		j.set("zato.push", "v3-list")
	}
	if method := strings.ToUpper(j.text("rest_method", "out_http_method")); method != "" && method != "POST" {
		j.set("zato.method", method)
	}
}

// pubsub converts what spans several objects: the clients, and the topics, which exist only through their
// subscriptions.
func (c *converter) pubsub() {
	clients := c.collectClients()
	imported, skipped := map[string]bool{}, map[string]bool{}
	for _, j := range c.jobs {
		if f := j.o.typ.family; f == familySubscription || f == familyPull {
			for _, topic := range j.o.topics() {
				topic = strings.ToLower(topic)
				imported[topic], skipped[topic] = imported[topic] || !j.left(), skipped[topic] || j.left()
			}
		}
	}
	open := map[string]bool{} // whether clients may publish, by topic
	for _, j := range c.jobs {
		if j.o.typ.family != familyTopic {
			continue
		}
		topic := strings.ToLower(cmp.Or(j.o.name, j.text("name")))
		switch {
		case j.spec["enabled"] == false:
			j.note("is_active", "REST clients cannot publish to it, but services can")
		case !imported[topic] && skipped[topic]:
			j.leave("resolve its subscriptions and import again", "all its subscriptions were skipped, so publishing to it fails")
		case !imported[topic]:
			j.note("name", "until it has a subscription, messages from REST clients are discarded, and services cannot publish to it")
		}
		open[topic] = !j.left() && j.spec["enabled"] != false
	}
	for _, client := range clients {
		c.addClient(client, open)
	}
}
