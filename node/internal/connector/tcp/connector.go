// Package tcp exchanges framed messages over TCP: it listens for channels with transport=tcp, and
// connects for outgoing definitions of type "tcp". It also implements the acknowledgement rules
// of HL7 v2; the syntax of HL7 is in package hl7.
package tcp

import (
	"context"
	"crypto/tls"
	"log/slog"
	"net"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/library/effect"
	"signalbox.internal/node/trace"
)

// Config is what channels and connections need from the node.
type Config struct {
	// Listen opens a port, or takes it over from the previous process.
	Listen func(ctx context.Context, address string) (net.Listener, error)
	// TLS returns the current settings of the traffic port. They are nil or lack GetCertificate if it has no certificate.
	TLS        func() (config *tls.Config, required bool)
	Registerer prometheus.Registerer // can be nil
	Tracer     *trace.Tracer         // receives the messages that are rejected after CA; can be nil
	Log        *slog.Logger
}

// Connector opens TCP connections and channels.
type Connector struct {
	cfg      Config
	ports    *ports
	rejected *prometheus.CounterVec
}

// New returns the connector, and registers its metrics.
func New(cfg Config) Connector {
	return Connector{cfg, &ports{listen: cfg.Listen, parked: map[string]*parkedPort{}}, promauto.With(cfg.Registerer).NewCounterVec(prometheus.CounterOpts{
		Name: "signalbox_channel_tcp_rejected_total",
		Help: "Connections that a TCP channel closed before reading a message, by reason: address_denied, too_many_connections or tls_failed.",
	}, []string{"channel", "reason"})}
}

// Type implements [connector.Connector].
func (Connector) Type() string { return "tcp" }

// Transport implements [connector.Connector].
func (Connector) Transport() string { return "tcp" }

// Descriptor implements [connector.Describer].
func (Connector) Descriptor() connector.Descriptor {
	return connector.Descriptor{
		Title: "TCP", Settings: connectionSettings{}, Validate: validateConnection,
		Shared: []string{"host", "port", "allow", "tls", "timeout", "connect_timeout", "rate_limit"},
		Source: channelSettings{}, ValidateSource: validateChannel, Metadata: metadata{},
	}
}

// Operations implements [connector.Connector].
func (Connector) Operations() map[string]connector.Operation {
	return map[string]connector.Operation{
		sendOp:    connector.Do(sendOp, effect.Writes, "Sends one frame and expects no reply, so success does not prove that it arrived.", send),
		requestOp: connector.Do(requestOp, effect.Writes, "Sends one frame and returns the next frame from the server.", request),
		hl7Op:     connector.Do(hl7Op, effect.Writes, "Sends an HL7 v2 message and waits for its acknowledgement. A negative one is an error.", sendHL7),
	}
}

type metadata struct {
	Remote  string `json:"remote" help:"IP address and port of the sender."`
	Subject string `json:"subject,omitempty" help:"Subject of the verified client certificate."`
}
