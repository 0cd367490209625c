package zato

import (
	"net/url"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/odb"
)

func amqpDefinitionAttributes() []attribute {
	return slices.Concat(
		harmless("copied to the connections that name this definition", "host", "port", "vhost", "username", "password", "heartbeat"),
		harmless("negotiated with the broker", "frame_max"),
	)
}

func amqpAttributes() []attribute {
	return slices.Concat(
		mapped("host, port, tls.mode, amqp.vhost", "address", "def_name", "def", "host", "port", "vhost"),
		loginAttributes(),
		formed(isSeconds, mapped("amqp.heartbeat", "heartbeat")),
		mapped("amqp.persistent", "delivery_mode"),
		formed(isWhole, mapped("amqp.priority", "priority")),
		formed(isWhole, mapped("amqp.expiration", "expiration")),
		mapped("amqp.content_type", "content_type"),
		mapped("amqp.content_encoding", "content_encoding"),
		mapped("amqp.app_id", "app_id"),
		noted(isSet, "the service must pass it with each message", "user_id"),
		harmless("publishers share one connection", "pool_size", "frame_max", "def_id", "delivery_mode_text"),
	)
}

func (c *converter) amqp(j *job) {
	j.set("type", "amqp")
	if name := j.text("def_name", "def"); name != "" && j.text("address", "host") == "" {
		j.leave("add it to the files and import again", "its AMQP definition %s is not in the files", shownName(name))
		return
	}
	u := c.endpoint(j, j.text("address", "host"))
	if u.Scheme != "amqps" {
		j.set("tls.mode", odb.TLSNone)
	}
	if vhost := orElse(j.text("vhost"), strings.TrimPrefix(u.Path, "/")); vhost != "" {
		j.set("amqp.vhost", vhost)
	}
	c.login(j)
	if d, ok := seconds(j.o.attrs["heartbeat"]); ok {
		j.set("amqp.heartbeat", d)
	}
	if mode := j.text("delivery_mode"); mode == "1" || mode == "non_persistent" {
		j.set("amqp.persistent", false)
	}
	if n, ok := integer(j.o.attrs["priority"]); ok {
		j.set("amqp.priority", n)
	}
	if n, ok := integer(j.o.attrs["expiration"]); ok && n > 0 {
		j.set("amqp.expiration", strconv.FormatInt(n, 10)+"s")
		j.note("expiration", "read as seconds, the unit of Zato's AMQP library")
	}
	j.copy("amqp.content_type", "content_type")
	j.copy("amqp.content_encoding", "content_encoding")
	j.copy("amqp.app_id", "app_id")
}

func amqpChannelAttributes() []attribute {
	return slices.Concat(
		mapped("service", "service", "service_name"),
		mapped("amqp.queue", "queue"),
		formed(isWhole, mapped("max_in_flight", "pool_size")),
		formed(isWhole, mapped("amqp.prefetch", "prefetch_count")),
		mapped("body", "data_format"),
		noted(not("ack"), "messages are acknowledged after the service has succeeded, and failed ones become dead letters", "ack_mode"),
		harmless("not needed", "consumer_tag_prefix", "service_id", "def_id", "frame_max"),
	)
}

func (c *converter) amqpChannel(j *job) {
	c.source(j, "amqp")
	j.set("amqp.queue", j.text("queue"))
	consumers, _ := integer(j.o.attrs["pool_size"])
	consumers = min(max(consumers, 1), 1000)
	j.set("max_in_flight", consumers)
	if n, ok := integer(j.o.attrs["prefetch_count"]); ok && n > 0 {
		j.set("amqp.prefetch", min(n*consumers, 10000))
	}
	if format := strings.ToLower(j.text("data_format")); format == "json" || format == "xml" {
		j.set("body", format)
		j.set("zato.content_type", "ignore")
	} else {
		j.set("body", "text")
	}
}

func kafkaAttributes() []attribute {
	return slices.Concat(
		mapped("kafka.brokers", "address"),
		mapped("kafka.topic", "topic"),
		guarding(formed(isTruth, mapped("tls.mode", "ssl"))),
		noted(isSet, "the file is not imported; set tls.ca, tls.cert and tls.key", "ssl_ca_file", "ssl_cert_file", "ssl_key_file"),
		noted(isSet, "not imported; set kafka.sasl, username and password", "username", "password", "secret"),
		genericAttributes(),
	)
}

func (c *converter) kafka(j *job) {
	j.set("type", "kafka")
	brokers := texts(j.o.attrs["address"])
	j.set("kafka.brokers", brokers)
	j.copy("kafka.topic", "topic")
	if !isTrue(j.o.attrs["ssl"]) {
		j.set("tls.mode", odb.TLSNone)
	}
	var hosts []string
	for _, broker := range brokers {
		hosts = append(hosts, (&url.URL{Host: broker}).Hostname())
	}
	c.allow(j, hosts...)
}

func kafkaChannelAttributes() []attribute {
	return slices.Concat(mapped("service", "service", "service_name"), mapped("kafka.topics", "topic"), mapped("kafka.group", "group_id"), genericAttributes())
}

func (c *converter) kafkaChannel(j *job) {
	c.source(j, "kafka")
	j.set("kafka.topics", texts(j.o.attrs["topic"]))
	j.copy("kafka.group", "group_id")
	j.set("body", "text")
}
