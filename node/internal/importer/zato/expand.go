package zato

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
)

// expand restructures the objects that do not map to one definition each. In Zato a broker
// channel has its own address, and a mailbox its own service; here a channel names a connection.
func (in *Input) expand() {
	in.prepareClients()
	var all []*object
	named := map[string][]*object{}
	for _, o := range in.objects {
		named[o.first("name")] = append(named[o.first("name")], o)
	}
	for _, o := range in.objects {
		o.inherit(named)
		o.inheritEndpoint(named)
		all = append(all, o.parts(in.objects)...)
	}
	in.objects = all
}

// inherit copies the attributes of the AMQP definition or the credential that a connection
// names, if they are settings of the connection here.
func (o *object) inherit(named map[string][]*object) {
	definition, credential := o.first("def_name", "def"), o.first("security", "security_name", "sec_def", "sec_name")
	inherits := slices.Contains([]family{familyAMQP, familyAMQPChannel, familyS3, familySOAP}, o.typ.family)
	if !inherits {
		return
	}
	for _, other := range slices.Concat(named[definition], named[credential]) {
		var names []string
		switch name := other.first("name"); {
		case name == "":
		case other.typ.family == familyAMQPDefinition && name == definition:
			names = []string{"host", "port", "vhost", "username", "password", "heartbeat"}
		case other.typ.family != familySecurity || name != credential:
		case o.typ.family == familyS3 && other.sub == "aws":
			names = []string{"username", "password"}
		case o.typ.family == familySOAP && other.sub == "wss" && slices.Contains([]string{"", "username_token"}, other.first("mode")):
			names, o.token = []string{"username", "password", "password_type", "use_digest"}, true
		}
		for _, name := range names {
			if value, ok := other.attrs[name]; ok {
				o.attrs[name] = value
			}
		}
	}
}

// inheritEndpoint copies the service of the endpoint that a Zato 3 subscription names. A
// disabled endpoint disables its subscriptions.
func (o *object) inheritEndpoint(named map[string][]*object) {
	name := o.first("endpoint_name")
	if o.typ.family != familySubscription || name == "" {
		return
	}
	for _, other := range named[name] {
		if other.typ.family != familyEndpoint || !other.isServiceEndpoint() {
			continue
		}
		if o.first("push_service", "service", "service_name") == "" {
			o.attrs["service_name"] = other.first("service_name", "service")
		}
		if active, ok := truth(other.attrs["is_active"]); ok && !active {
			o.attrs["is_active"] = false
		}
	}
}

func (o *object) isServiceEndpoint() bool {
	return slices.Contains([]string{"service", "srv"}, o.first("endpoint_type"))
}

// first returns the first of some attributes that is a text or a number.
func (o *object) first(names ...string) string {
	for _, name := range names {
		if s := strings.TrimSpace(scalarText(o.attrs[name])); s != "" {
			return s
		}
	}
	return ""
}

// parts returns the objects that replace o, which is one of all.
func (o *object) parts(all []*object) []*object {
	switch o.typ.family {
	case familySFTP, familySMB:
		return o.withSchedules()
	case familyFileChannel:
		return o.perDirectory(all)
	case familyAMQPChannel:
		return o.withConnection("outconn_amqp", "address", "host", "port", "vhost", "username", "password", "heartbeat", "def_name", "def")
	case familyKafkaChannel:
		return o.withConnection("outgoing_kafka", "address", "ssl", "ssl_ca_file", "ssl_cert_file", "ssl_key_file", "password", "secret")
	case familyIMAP:
		if !isSet(o.attrs["scheduler_service"]) {
			break
		}
		channel := o.derive("channel", &objectType{family: familyIMAPChannel, kind: "channel", word: "imap", attrs: imapChannelAttributes, convert: (*converter).imapChannel})
		o.move(channel, "scheduler_service", "scheduler_run_every", "scheduler_run_unit", "scheduler_invoke_with", "get_criteria")
		channel.connection, o.polled = o, true
		if active, ok := o.attrs["is_active"]; ok {
			channel.attrs["is_active"] = active
		}
		return []*object{o, channel}
	case familySubscription:
		return o.perTopic()
	default:
	}
	return []*object{o}
}

// derive returns an object with o's name and place, and no other attributes.
func (o *object) derive(part string, typ *objectType) *object {
	return &object{section: o.section, sub: part, file: o.file, line: o.line, typ: typ, attrs: map[string]any{"name": o.attrs["name"]}}
}

func (o *object) move(to *object, names ...string) {
	for _, name := range names {
		if value, ok := o.attrs[name]; ok {
			to.attrs[name] = value
			delete(o.attrs, name)
		}
	}
}

// withConnection moves the address and credentials of a channel to a connection of its own.
func (o *object) withConnection(section string, names ...string) []*object {
	typ := typeOf(section)
	typ.family, typ.word = familyConnectionOf+o.typ.family, "source" // an outgoing connection can have the same name
	o.connection = o.derive("connection", typ)
	o.move(o.connection, names...)
	return []*object{o.connection, o}
}

// perTopic returns one subscription for each topic. Zato's subscriptions need no name.
func (o *object) perTopic() (all []*object) {
	topics := o.topics()
	if len(topics) == 0 {
		topics = []string{""}
	}
	for _, topic := range topics {
		one := o.derive("", o.typ)
		maps.Copy(one.attrs, o.attrs)
		delete(one.attrs, "topic_list")
		delete(one.attrs, "topic_list_json")
		one.attrs["topic_name"] = topic
		one.attrs["name"] = strings.Trim(topic+"."+o.first("push_service", "push_service_name", "service_name", "service", "push_rest_endpoint", "rest_connection", "security", "name"), "./")
		all = append(all, one)
	}
	return all
}

// topics returns the distinct topics of a subscription.
func (o *object) topics() []string {
	var topics []string
	if json.Unmarshal([]byte(o.first("topic_list_json")), &topics) != nil { // a list, not JSON text
		topics = texts(o.attrs["topic_list_json"])
	}
	seen := map[string]bool{}
	return slices.DeleteFunc(slices.Concat(texts(o.attrs["topic_list"]), topics, texts(o.attrs["topic_name"])), func(topic string) bool {
		repeated := seen[topic]
		seen[topic] = true
		return repeated
	})
}

// source makes a channel that consumes from its connection.
func (c *converter) source(j *job, transport string) {
	j.set("transport", transport)
	c.service(j)
	switch from := j.o.connection; {
	case from == nil:
	case from.job.left():
		j.leave(from.job.remedy, "its connection was skipped: %s", from.job.reason)
	default:
		j.set("connection", from.job.as)
	}
}
