package odb

import (
	"strconv"
	"time"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var (
	amqpUserMissing = message.Template{Code: "amqp_user_missing", Text: "is required unless amqp.auth is external"}
	amqpExternal    = message.Template{Code: "amqp_external", Text: "external requires TLS with a client certificate; set tls.cert and tls.key"}
	amqpVhost       = message.Template{Code: "amqp_vhost", Text: "is required; the default virtual host is /"}
)

// AMQPConnection holds the settings of an outgoing connection of type amqp.
type AMQPConnection struct {
	VHost     string   `json:"vhost" title:"Virtual host" help:"The virtual host that contains the exchanges and queues." default:"/" class:"site"`
	Auth      string   `json:"auth" title:"Authentication" help:"plain: log in with username and password; external: log in with the TLS client certificate." enum:"plain,external" default:"plain" advanced:"true" class:"site"`
	Heartbeat Duration `json:"heartbeat" title:"Heartbeat" help:"Heartbeat timeout, from 1s to 1h. A connection that stays silent for longer is replaced." default:"10s" advanced:"true" class:"portable"`

	Exchange        string   `json:"exchange" title:"Default exchange" help:"Exchange for messages that name none. If empty, the broker's default exchange routes each message to the queue that its routing key names." class:"portable"`
	RoutingKey      string   `json:"routing_key" title:"Default routing key" help:"Routing key for messages that name none." class:"portable"`
	Persistent      bool     `json:"persistent" title:"Persistent" help:"By default, the broker writes messages to disk before it confirms them." default:"true" advanced:"true" class:"portable"`
	Mandatory       bool     `json:"mandatory" title:"Mandatory" help:"By default, publishing fails if no queue receives the message. Otherwise the broker drops such messages." default:"true" advanced:"true" class:"portable"`
	Priority        int      `json:"priority" title:"Default priority" help:"Priority of messages that specify none. It only affects priority queues." min:"0" max:"255" advanced:"true" class:"portable"`
	Expiration      Duration `json:"expiration" title:"Default expiration" help:"How long a message may wait in a queue, unless it specifies its own limit. 0s means no limit." advanced:"true" class:"portable"`
	ContentType     string   `json:"content_type" title:"Default content type" help:"Content type of text and binary messages that specify none." example:"application/xml" advanced:"true" class:"portable"`
	ContentEncoding string   `json:"content_encoding" title:"Default content encoding" help:"The content_encoding property of messages that specify none. It does not change the body." advanced:"true" class:"portable"`
	AppID           string   `json:"app_id" title:"Application ID" help:"The app_id property of messages that specify none." advanced:"true" class:"portable"`
	MaxMessage      Size     `json:"max_message" title:"Max message size" help:"Largest body that a service can publish or receive as a reply." default:"16MiB" advanced:"true" class:"portable"`
}

// amqpNameLimit is the length of an AMQP short string, in bytes.
const amqpNameLimit = 255

func checkAMQPName(f *Faults, pointer, name string) {
	if len(name) > amqpNameLimit {
		f.Report(pointer, invalid.MaxBytes.New("max", strconv.Itoa(amqpNameLimit)))
	}
}

func (s *OutgoingSpec) validateAMQP(f *Faults) {
	s.validateServer(f, false)
	a := &s.AMQP
	switch {
	case a.Auth != "external" && s.Username == "":
		f.Report("/username", amqpUserMissing.New())
	case a.Auth == "external" && (s.TLS.Mode == TLSNone || s.TLS.Cert == ""):
		f.Report("/amqp/auth", amqpExternal.New())
	}
	if a.VHost == "" {
		f.Report("/amqp/vhost", amqpVhost.New())
	}
	if d := a.Heartbeat.Std(); d < time.Second || d > time.Hour {
		f.Report("/amqp/heartbeat", invalid.Between.New("min", "1s", "max", "1h"))
	}
	if a.MaxMessage == 0 {
		f.Report("/amqp/max_message", invalid.Positive.New())
	}
	checkAMQPName(f, "/amqp/vhost", a.VHost)
	checkAMQPName(f, "/amqp/exchange", a.Exchange)
	checkAMQPName(f, "/amqp/routing_key", a.RoutingKey)
	checkAMQPName(f, "/amqp/content_type", a.ContentType)
	checkAMQPName(f, "/amqp/content_encoding", a.ContentEncoding)
	checkAMQPName(f, "/amqp/app_id", a.AppID)
}
