package odb

import (
	"net"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var (
	kafkaName          = message.Template{Code: "kafka_name", Text: "must consist of 1 to 249 letters, digits, dots, underscores and hyphens"}
	kafkaBroker        = message.Template{Code: "kafka_broker", Text: "must be one HOST:PORT, without a scheme or user name"}
	kafkaNeedsSasl     = message.Template{Code: "kafka_needs_sasl", Text: "requires kafka.sasl to be plain, scram-sha-256 or scram-sha-512"}
	kafkaExtensionName = message.Template{Code: "kafka_extension_name", Text: "must have a name that consists of letters and is not auth"}
	asciiOnly          = message.Template{Code: "ascii_only", Text: "must consist of printable ASCII characters"}
	kafkaNoStarttls    = message.Template{Code: "kafka_no_starttls", Text: "must be required or none, because Kafka has no STARTTLS"}
)

// KafkaConnection holds the settings of an outgoing connection of type kafka.
type KafkaConnection struct {
	Brokers        []string          `json:"brokers" title:"Bootstrap brokers" help:"Brokers to contact first, as HOST:PORT. The addresses that they advertise must also be reachable and allowed." required:"true" example:"kafka-1.example.com:9093" class:"site"`
	SASL           string            `json:"sasl" title:"SASL mechanism" help:"How to log in. plain and scram use username and password; oauth uses the OAuth 2 definition named in security." enum:"none,plain,scram-sha-256,scram-sha-512,oauth" default:"none" class:"site"`
	SASLExtensions map[string]string `json:"sasl_extensions" title:"SASL extensions" help:"Values that are sent with the token, such as logicalCluster and identityPoolId for Confluent Cloud." when:"sasl=oauth" class:"site"`
	ClientID       string            `json:"client_id" title:"Client ID" help:"Identifies this client in the brokers' logs and quotas." default:"signalbox" advanced:"true" class:"site"`
	Topic          string            `json:"topic" title:"Default topic" help:"Topic for records that name none." class:"portable"`
	Compression    string            `json:"compression" title:"Compression" help:"Compression of published record batches. Channels read every format." enum:"none,gzip,snappy,lz4,zstd" default:"snappy" advanced:"true" class:"portable"`
	MaxMessage     Size              `json:"max_message" title:"Max message size" help:"Largest record batch that is published, before compression, from 1KiB to 64MiB. Keep it within the topic's max.message.bytes." default:"1MiB" advanced:"true" class:"portable"`
}

// CheckKafkaTopic returns an error unless Kafka accepts name as the name of a topic.
func CheckKafkaTopic(name string) error {
	illegal := func(r rune) bool { return !isAlnum(r) && r != '.' && r != '_' && r != '-' }
	reserved := name == "" || name == "." || name == ".."
	if reserved || len(name) > 249 || strings.ContainsFunc(name, illegal) {
		return Errorf(Invalid, "check topic", name, "a Kafka topic name consists of 1 to 249 letters, digits, dots, underscores and hyphens")
	}
	return nil
}

func checkKafkaTopic(f *Faults, pointer, name string) {
	if CheckKafkaTopic(name) != nil {
		f.Report(pointer, kafkaName.New().Extended(", got %q", name))
	}
}

func (s *OutgoingSpec) validateKafka(f *Faults) {
	k := &s.Kafka
	for i, broker := range k.Brokers {
		host, port, err := net.SplitHostPort(broker)
		number, errPort := strconv.ParseUint(port, 10, 16)
		validPort := errPort == nil && number > 0
		if err != nil || host == "" || !validPort || strings.ContainsAny(host, "/@, \t\r\n") {
			f.Report("/kafka/brokers/"+strconv.Itoa(i), kafkaBroker.New())
		}
	}
	withPassword := k.SASL == "plain" || strings.HasPrefix(k.SASL, "scram")
	switch {
	case withPassword && s.Username == "":
		f.Report("/username", invalid.RequiredWith.New("other", "kafka.sasl="+k.SASL))
	case !withPassword && s.Username != "":
		f.Report("/username", kafkaNeedsSasl.New())
	}
	switch {
	case k.SASL == "oauth" && s.Security == "":
		f.Report("/security", invalid.RequiredWith.New("other", "kafka.sasl=oauth"))
	case k.SASL != "oauth" && s.Security != "":
		f.Report("/security", invalid.Requires.New("other", "kafka.sasl=oauth"))
	}
	for _, name := range sortedKeys(k.SASLExtensions) { // RFC 7628, 3.1
		at, value := "/kafka/sasl_extensions/"+escapePointer(name), k.SASLExtensions[name]
		switch {
		case name == "" || name == "auth" || strings.ContainsFunc(name, func(r rune) bool { return !isAlnum(r) || r <= '9' }):
			f.Report(at, kafkaExtensionName.New())
		case value == "" || strings.ContainsFunc(value, func(r rune) bool { return r < ' ' || r > '~' }):
			f.Report(at, asciiOnly.New())
		}
	}
	if k.Topic != "" {
		checkKafkaTopic(f, "/kafka/topic", k.Topic)
	}
	if len(k.ClientID) > 255 {
		f.Report("/kafka/client_id", invalid.MaxBytes.New("max", "255"))
	}
	if k.MaxMessage < 1<<10 || k.MaxMessage > 64<<20 {
		f.Report("/kafka/max_message", invalid.Between.New("min", "1KiB", "max", "64MiB"))
	}
	if s.TLS.Mode == TLSStart {
		f.Report("/tls/mode", kafkaNoStarttls.New())
	}
	if s.Timeout.Std() < time.Second {
		f.Report("/timeout", invalid.AtLeast.New("min", "1s"))
	}
}
