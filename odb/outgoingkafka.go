package odb

import (
	"net"
	"strconv"
	"strings"
	"time"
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
		f.Add(pointer, "must consist of 1 to 249 letters, digits, dots, underscores and hyphens, got %q", name)
	}
}

func (s *OutgoingSpec) validateKafka(f *Faults) {
	k := &s.Kafka
	for i, broker := range k.Brokers {
		host, port, err := net.SplitHostPort(broker)
		number, errPort := strconv.ParseUint(port, 10, 16)
		validPort := errPort == nil && number > 0
		if err != nil || host == "" || !validPort || strings.ContainsAny(host, "/@, \t\r\n") {
			f.Add("/kafka/brokers/"+strconv.Itoa(i), "must be one HOST:PORT, without a scheme or user name")
		}
	}
	withPassword := k.SASL == "plain" || strings.HasPrefix(k.SASL, "scram")
	switch {
	case withPassword && s.Username == "":
		f.Add("/username", "is required with kafka.sasl=%s", k.SASL)
	case !withPassword && s.Username != "":
		f.Add("/username", "requires kafka.sasl to be plain, scram-sha-256 or scram-sha-512")
	}
	switch {
	case k.SASL == "oauth" && s.Security == "":
		f.Add("/security", "is required with kafka.sasl=oauth")
	case k.SASL != "oauth" && s.Security != "":
		f.Add("/security", "requires kafka.sasl=oauth")
	}
	for _, name := range sortedKeys(k.SASLExtensions) { // RFC 7628, 3.1
		at, value := "/kafka/sasl_extensions/"+escapePointer(name), k.SASLExtensions[name]
		switch {
		case name == "" || name == "auth" || strings.ContainsFunc(name, func(r rune) bool { return !isAlnum(r) || r <= '9' }):
			f.Add(at, "must have a name that consists of letters and is not auth")
		case value == "" || strings.ContainsFunc(value, func(r rune) bool { return r < ' ' || r > '~' }):
			f.Add(at, "must consist of printable ASCII characters")
		}
	}
	if k.Topic != "" {
		checkKafkaTopic(f, "/kafka/topic", k.Topic)
	}
	if len(k.ClientID) > 255 {
		f.Add("/kafka/client_id", "must be at most 255 bytes long")
	}
	if k.MaxMessage < 1<<10 || k.MaxMessage > 64<<20 {
		f.Add("/kafka/max_message", "must be between 1KiB and 64MiB")
	}
	if s.TLS.Mode == TLSStart {
		f.Add("/tls/mode", "must be required or none, because Kafka has no STARTTLS")
	}
	if s.Timeout.Std() < time.Second {
		f.Add("/timeout", "must be at least 1s")
	}
}
