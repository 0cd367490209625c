package odb

import (
	"crypto/x509"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
	"signalbox.internal/odb/timezone"
)

var consoleURLSyntax = message.Template{
	Code: "console_url_syntax",
	Text: "must be an http or https URL of at most 200 bytes without credentials, query or fragment, such as https://signalbox.example.com",
}

// MonitoringSpec says what the nodes remember of what came through them, and whom they
// tell. A cluster has at most one; without it the defaults hold.
type MonitoringSpec struct {
	Slow        Duration     `json:"slow" title:"Slow threshold" help:"A message that takes longer counts as slow and is stored like a failed one." default:"1s" class:"site"`
	Zone        string       `json:"zone" title:"Time zone" help:"IANA time zone that defines the day, week and month boundaries in statistics." default:"UTC" example:"Europe/Warsaw" class:"site"`
	Messages    MessageRules `json:"messages" title:"Messages" help:"What each node stores about the messages it handles."`
	Logs        LogRules     `json:"logs" title:"Logs" help:"Log levels and log retention."`
	Traces      TraceRules   `json:"traces" title:"Traces" help:"Trace export over the OpenTelemetry protocol (OTLP)."`
	ConsoleURL  string       `json:"console_url" title:"Console URL" help:"Address of the web console for the link in each alert notification. Defaults to the control address of the node that sends it." example:"https://signalbox.example.com" class:"site"`
	AlertName   string       `json:"alert_name" title:"Name in alerts" help:"What alert notifications call this cluster. Defaults to its name, which a restored test copy marks as such." example:"acme-staging" class:"site"`
	Description string       `json:"description" title:"Description" help:"Free-form notes." multiline:"true" class:"site"`

	bindings
}

// MessageRules say which messages a node keeps, how long, and with how much of their content.
type MessageRules struct {
	Keep       string   `json:"keep" title:"Store" help:"Which messages are stored. some: failed and slow messages, plus the first ten per second on each channel and the messages that those cause; all: every message; failed: only failed and slow messages; none: no messages. A message with business keys is stored with every value except none." enum:"some,all,failed,none" default:"some" class:"site"`
	Days       int      `json:"days" title:"Retention (days)" help:"Messages older than this many days are deleted." default:"7" min:"1" max:"3650" class:"site"`
	Size       Size     `json:"size" title:"Max disk space" help:"Disk space for messages on each node. The oldest messages are deleted first." default:"256MiB" class:"site"`
	Content    string   `json:"content" title:"Content" help:"Which message content is stored, encrypted at rest. failed: the input of failed messages, so that they can be resent; all: the input and output of every stored message; none: no content." enum:"failed,all,none" default:"failed" class:"site"`
	MaxContent Size     `json:"max_content" title:"Max content size" help:"Larger content is not stored at all, so stored content is never truncated." default:"64KiB" class:"site"`
	Redact     []string `json:"redact" title:"Redact" help:"Names of fields whose values are never stored. They match at any depth, ignoring case. A job run's payload is redacted when it is shown." example:"password" class:"site"`
	ReadRole   string   `json:"read_role" title:"Minimum role" help:"The lowest role that may read message content. Every access is recorded in the audit log. Only an administrator can change this setting." enum:"support,operator,developer,admin" default:"operator" class:"site"`
}

// ChannelMessages say what is special about the messages of one channel.
type ChannelMessages struct {
	Keep    string   `json:"keep" title:"Store" help:"Which messages are stored. monitoring: use the setting of the monitoring definition, whose help describes the other values." enum:"monitoring,some,all,failed,none" default:"monitoring" class:"site"`
	Content string   `json:"content" title:"Content" help:"Which message content is stored. monitoring: use the setting of the monitoring definition." enum:"monitoring,failed,all,none" default:"monitoring" class:"site"`
	Redact  []string `json:"redact" title:"Redact" help:"Names of additional fields whose values are never stored." example:"iban" class:"portable"`
	Samples int      `json:"samples,omitempty" title:"Samples for rehearsals" help:"How many of the latest successful inputs each node retains, encrypted at rest, so that changes can be rehearsed on them. 0 retains none." min:"0" max:"10000" example:"200" class:"site"`
}

// LogRules say what the nodes log.
type LogRules struct {
	Levels map[string]string `json:"levels" title:"Levels" help:"Log level (debug, info, warn or error) per component, as named in the log lines. Overrides the node's own level." example:"mesh=debug" class:"site"`
	Size   Size              `json:"size" title:"Max size" help:"How much recent log output each node retains for signalbox logs." default:"64MiB" class:"site"`
}

// TraceRules say where spans go.
type TraceRules struct {
	Endpoint string            `json:"endpoint" title:"Endpoint" help:"URL of an OTLP/HTTP collector. If empty, no traces are exported." example:"https://collector.example:4318/v1/traces" class:"site"`
	Headers  map[string]string `json:"headers" title:"Headers" help:"Headers sent with every request to the collector." credentials:"true" class:"site"`
	Allow    []string          `json:"allow" title:"Allowed networks" help:"Networks in which the collector may be located, in addition to the public internet." example:"10.20.0.0/16" class:"site"`
	CA       string            `json:"ca" title:"CA certificates" help:"PEM CA certificates used to verify the collector. If empty, the system's are used." multiline:"true" class:"site"`
	Cert     string            `json:"cert,omitempty" title:"Client certificate" help:"PEM certificate presented to the server." multiline:"true" advanced:"true" class:"site"`
	Key      Secret            `json:"key,omitzero" title:"Client key" help:"PEM private key of the client certificate." advanced:"true" class:"site" with:"cert"`
	Proxy    ProxyRules        `json:"proxy,omitzero" title:"Proxy" help:"HTTP proxy through which requests are sent." advanced:"true"`
	OneIn    int               `json:"one_in" title:"Sample one in" help:"Export one in this many successful requests, or those whose traceparent header marks them as sampled. Unsuccessful requests are always exported." default:"1" min:"1" max:"1000000" class:"site"`
}

// The least room for what nodes keep.
const leastRoom = 1 << 20

// Validate checks what tags cannot: the time zone, levels, sizes and the address.
func (s *MonitoringSpec) Validate() Faults {
	var f Faults
	if _, err := timezone.Load(s.Zone); err != nil {
		f.Report("/zone", message.Of(err))
	}
	if s.ConsoleURL != "" && !isConsoleURL(s.ConsoleURL) {
		f.Report("/console_url", consoleURLSyntax.New())
	}
	if s.Messages.Size < leastRoom {
		f.Report("/messages/size", invalid.AtLeast.New("min", "1MiB").Extended(", got %s", s.Messages.Size))
	}
	if s.Logs.Size < leastRoom {
		f.Report("/logs/size", invalid.AtLeast.New("min", "1MiB").Extended(", got %s", s.Logs.Size))
	}
	for _, component := range sortedKeys(s.Logs.Levels) {
		if level := s.Logs.Levels[component]; !slices.Contains([]string{"debug", "info", "warn", "error"}, level) {
			f.Add("/logs/levels/"+escapePointer(component), "must be debug, info, warn or error, got %q", level)
		}
	}
	for i, a := range s.Traces.Allow {
		if _, err := ParsePrefix(a); err != nil {
			f.Report("/traces/allow/"+strconv.Itoa(i), message.Of(err))
		}
	}
	if s.Traces.CA != "" && !x509.NewCertPool().AppendCertsFromPEM([]byte(s.Traces.CA)) {
		f.Report("/traces/ca", invalid.NoPEM.New())
	}
	s.Traces.validateClientCertificate(&f)
	if s.Traces.Endpoint != "" {
		u, err := url.Parse(s.Traces.Endpoint)
		if err != nil || u.Host == "" || !strings.HasPrefix(u.Scheme, "http") || u.User != nil {
			f.Report("/traces/endpoint", invalid.URL.New("example", "https://collector.example:4318/v1/traces").Extended("; put credentials in headers"))
		}
	}
	return f
}

// validateClientCertificate checks what it can see. An encrypted or external key is checked when it is used.
func (r *TraceRules) validateClientCertificate(f *Faults) {
	switch {
	case r.Cert == "" && r.Key.IsZero():
	case r.Cert == "" || r.Key.IsZero():
		f.Report("/traces/key", invalid.ClientKeyPair.New())
	case !x509.NewCertPool().AppendCertsFromPEM([]byte(r.Cert)):
		f.Report("/traces/cert", invalid.NoPEM.New())
	}
}

// tidy moves a private key out of the client certificate, so that it is stored as a secret.
func (s *MonitoringSpec) tidy() {
	client := TLSRules{Cert: s.Traces.Cert, Key: s.Traces.Key}
	client.tidy()
	s.Traces.Cert, s.Traces.Key = client.Cert, client.Key
}

// MonitoringOf returns what a snapshot says of monitoring, the defaults when it has no
// definition of it. The spec is shared: read only.
func MonitoringOf(s *Snapshot) *MonitoringSpec {
	for _, m := range Each[*MonitoringSpec](s) {
		return m.S
	}
	return defaultMonitoring()
}

var defaultMonitoring = sync.OnceValue(func() *MonitoringSpec {
	var all MonitoringSpec
	if spec, err := Decode("monitoring", nil); err == nil { // a test sees that it is
		all = *spec.(*MonitoringSpec)
	}
	return &all
})

// Claims allows one monitoring a cluster.
func (s *MonitoringSpec) Claims() []string { return []string{"is the one monitoring"} }

func isConsoleURL(text string) bool {
	u, err := url.Parse(text)
	return err == nil && len(text) <= 200 && (u.Scheme == "https" || u.Scheme == "http") && u.Hostname() != "" && u.User == nil && !strings.ContainsAny(text, "?#<>|\" ")
}
