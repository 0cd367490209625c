package main

// The tables in this file preserve the Go SDK's released API where it differs from what the
// generator would derive. A new protocol needs no entry.

// handwritten marks a method or a fake that is not generated.
const handwritten = "-"

var releasedPrefixes = map[string]string{"amqp": "AMQP", "ldap": "LDAP", "mqtt": "MQTT", "opcua": "OPCUA", "soap": "SOAP", "tcp": "TCP", "websocket": "WebSocket"}

// releasedMethods names methods by operation. An unexported one has a handwritten wrapper.
var releasedMethods = map[string]string{
	"amqp.publish": "amqpPublish", "ldap.search": "ldapSearch", "ldap.authenticate": "ldapAuthenticate", "soap.call": "soapCall",
	"websocket.request": "WebSocketCall", "ldap.dirSync": "ldapDirSync",

	// These have positional arguments.
	"amqp.call": handwritten, "redis.command": handwritten, "redis.pipeline": handwritten,
	"ldap.add": handwritten, "ldap.modify": handwritten, "ldap.rename": handwritten, "ldap.delete": handwritten, "ldap.setPassword": handwritten,
}

// releasedNotes continue the comments of methods.
var releasedNotes = map[string]string{"mail.send": ` If the details of an [*Error] have "sent": true, it may have been sent.`}

type releasedType struct {
	name, doc   string
	order       string            // JSON names of the fields, if the connector has another order
	fields      map[string]string // by JSON name: "NAME TYPE", "NAME TYPE JSON-OPTION", or "-" to omit it
	handwritten bool
}

const (
	plainText  = "Text string"
	plainBytes = "Base64 []byte omitempty"
	ldapParams = "Params LDAPParams"
)

// releasedTypes are keyed by the connector's type.
var releasedTypes = map[string]releasedType{
	"amqp.publishArgs": {
		name:   "AMQPMessage",
		doc:    "is a message to publish. At most one of JSON, Text, Base64 and Blob is its body. CorrelationID and ReplyTo are not for [Ctx.AMQPCall].",
		order:  "exchange routing_key json text base64 blob headers id correlation_id reply_to",
		fields: map[string]string{"routing_key": "RoutingKey string", "text": plainText, "base64": plainBytes, "headers": "Headers map[string]any"},
	},
	"amqp.published": {name: "amqpPublished"},
	"amqp.reply":     {name: "AMQPReply", doc: "is the reply to [Ctx.AMQPCall].", fields: map[string]string{"text": plainText, "base64": plainBytes}},

	"kafka.publishArgs": {
		name:   "KafkaRecord",
		doc:    "is a record to publish. It has exactly one of JSON, Text, Base64, Blob and Tombstone, and at most one of Key and KeyBase64.",
		fields: map[string]string{"key": "Key string", "key_base64": "KeyBase64 []byte omitempty", "text": plainText},
	},
	"kafka.published": {name: "KafkaPosition", doc: "is where a record is stored."},

	"ldap.searchArgs":   {name: "LDAPSearch", doc: "selects entries.", fields: map[string]string{"params": ldapParams, "base": "Base string"}},
	"ldap.dirSyncArgs":  {name: "LDAPDirSync", doc: "selects changes.", fields: map[string]string{"params": ldapParams}},
	"ldap.searchResult": {name: "LDAPResult", doc: "is the result of a search."},
	"ldap.entry":        {name: "LDAPEntry", doc: "is an entry of a directory."},
	"ldap.change":       {name: "LDAPChange", doc: "changes one attribute.", fields: map[string]string{"values": "Values LDAPValues"}},
	"ldap.user":         {name: "ldapUser"},
	"ldap.authenticateArgs": {
		name: "LDAPLogin", doc: "names a user by DN or by Filter, and has the password to check.",
		order: "dn filter base params password", fields: map[string]string{"params": ldapParams},
	},

	"mqtt.publishArgs": {
		name: "MQTTMessage", doc: "is a message to publish.",
		fields: map[string]string{"text": plainText, "base64": plainBytes, "correlation_data": "CorrelationData []byte omitempty"},
	},

	"smtp.sendArgs":  {name: "OutgoingMail", doc: "is a mail to send."},
	"smtp.sent":      {name: "MailSent", doc: "is the result of [Ctx.MailSend]."},
	"smtp.rejection": {name: "MailRejection", doc: "is a recipient that the server rejected permanently."},
	"smtp.attachment": {
		name: "OutgoingAttachment", doc: "is a file of an [OutgoingMail]. Exactly one of Blob and Data must not be nil.",
		fields: map[string]string{"base64": "Data []byte", "text": "-"},
	},

	"http.soapCall":       {name: "SOAPRequest", doc: "is a call of a SOAP operation.", fields: map[string]string{"xml": "XML string", "action": "Action string"}},
	"http.soapResponse":   {name: "SOAPResponse", doc: "is the response to a [SOAPRequest]."},
	"http.soapAttachment": {name: "SOAPAttachment", handwritten: true},

	"websocket.sendArgs": {
		name: "WebSocketMessage", doc: "is a message to send. Exactly one of JSON, Text and Base64 is its content; Base64 is sent as a binary message.",
		fields: map[string]string{"text": plainText, "base64": plainBytes, "blob": "-"},
	},
	"websocket.requestArgs": {name: "WebSocketRequest", doc: "is a message that expects a response."},
	"websocket.response": {
		name: "WebSocketResponse", doc: "is the response to a [WebSocketRequest].",
		fields: map[string]string{"text": plainText, "base64": plainBytes},
	},
}

type releasedFake struct {
	name          string
	op            string // the operation to which the other fields apply
	call, list    string // names of its call type and of the method that lists the calls
	defaults, doc string // the handwritten type that computes its default result, and what that is
}

// releasedFakes are keyed by group. The handwritten ones share one list between operations, or are functions.
var releasedFakes = map[string]releasedFake{
	"amqp": {name: handwritten}, "ldap": {name: handwritten}, "redis": {name: handwritten}, "soap": {name: handwritten}, "websocket": {name: handwritten},

	"kafka": {"Kafka", "kafka.publish", "KafkaPublication", "Published", "kafkaOffsets", "the record is appended to its partition, by default 0"},
	"mail":  {"Outbox", "mail.send", "SentMail", "Sent", "mailIDs", "every recipient is accepted"},
	"mqtt":  {name: "MQTTBroker", op: "mqtt.publish", call: "MQTTPublication", list: "Published"},
}
