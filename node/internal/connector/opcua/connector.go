// Package opcua is an OPC UA client for the binary protocol over TCP: services read and write the
// values of variables, and channels subscribe to them. Operators can browse the address space. It
// does not call methods.
package opcua

import (
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/node/library/effect"
	"signalbox.internal/odb"
	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var (
	pathNotAbsolute     = message.Template{Code: "path_not_absolute", Text: "must start with /"}
	opcuaFingerprint    = message.Template{Code: "opcua_fingerprint", Text: "must be 64 hexadecimal digits, with or without colons"}
	opcuaNeedsPolicy    = message.Template{Code: "opcua_needs_policy", Text: "requires a security policy"}
	opcuaNeededByPolicy = message.Template{Code: "opcua_needed_by_policy", Text: "is required unless opcua.policy is none"}
)

const (
	policyNone  = "none"
	minInterval = 10 * time.Millisecond
	maxInterval = time.Minute // a publish request must end before the channel's token expires
	maxNodes    = 1000        // in one read or channel
)

// Connector opens OPC UA connections.
type Connector struct{}

// Type implements [connector.Connector].
func (Connector) Type() string { return "opcua" }

// Transport implements [connector.Connector].
func (Connector) Transport() string { return "opcua" }

// Descriptor implements [connector.Describer].
func (Connector) Descriptor() connector.Descriptor {
	return connector.Descriptor{
		Title: "OPC UA", Settings: connectionSettings{}, Validate: validateConnection,
		Shared: []string{"host", "port", "username", "password", "allow", "timeout", "connect_timeout"},
		Source: channelSettings{}, ValidateSource: validateChannel, Readings: true, Messages: readings.Messages[Change]("opcua"),
	}
}

// Operations implements [connector.Connector].
func (Connector) Operations() map[string]connector.Operation {
	return map[string]connector.Operation{
		readOp:  connector.Do(readOp, effect.Reads, "Reads the values of variables, each with its time and quality.", read),
		writeOp: connector.Do(writeOp, effect.Writes|effect.Device, "Writes the value of a variable. The request is never repeated.", write),
	}
}

type connectionSettings struct {
	Path        string     `json:"path" title:"Path" help:"The part of the endpoint URL after the port, if the server requires one." example:"/UA/Server" advanced:"true" class:"site"`
	Policy      string     `json:"policy" title:"Security policy" help:"The algorithms that sign and encrypt messages. With none, anyone on the network can read and alter them." enum:"basic256sha256,aes128_sha256_rsaoaep,aes256_sha256_rsapss,none" default:"basic256sha256" class:"site"`
	SignOnly    bool       `json:"sign_only" title:"Sign only" help:"Sign messages without encrypting them." advanced:"true" class:"site"`
	Fingerprint string     `json:"fingerprint" title:"Server fingerprint" help:"SHA-256 of the server's certificate, in hexadecimal. A security policy requires it. If it is empty, the connection test fails and shows the server's." class:"site"`
	Certificate string     `json:"certificate" title:"Client certificate" help:"PEM certificate with an RSA key and an application URI, which the server must trust. Required with a security policy." multiline:"true" class:"site"`
	Key         odb.Secret `json:"key" title:"Client key" help:"PEM private key of the client certificate." class:"site" with:"certificate"`
	Writable    bool       `json:"writable" title:"Allow writes" help:"Allow services to write to the device. Otherwise the connection is read-only." class:"site"`
	MaxOpen     int        `json:"max_open" title:"Max connections" help:"Sessions per node for services. Each carries one request at a time. A channel has a session of its own." default:"1" min:"1" max:"100" advanced:"true" class:"portable"`
}

// fingerprint returns the setting in lowercase without colons.
func (s *connectionSettings) fingerprint() string {
	return strings.ToLower(strings.ReplaceAll(s.Fingerprint, ":", ""))
}

func validateConnection(spec *odb.OutgoingSpec) (f odb.Faults) {
	s := connector.SettingsOf[connectionSettings](spec.Settings)
	if s.Path != "" && !strings.HasPrefix(s.Path, "/") {
		f.Report("/opcua/path", pathNotAbsolute.New())
	}
	if sum, err := hex.DecodeString(s.fingerprint()); s.Fingerprint != "" && (err != nil || len(sum) != sha256.Size) {
		f.Report("/opcua/fingerprint", opcuaFingerprint.New())
	}
	if spec.Username == "" && !spec.Password.IsZero() {
		f.Report("/username", invalid.RequiredWith.New("other", "password"))
	}
	if s.Policy == policyNone {
		if s.SignOnly {
			f.Report("/opcua/sign_only", opcuaNeedsPolicy.New())
		}
		return f
	}
	if s.Certificate == "" {
		f.Report("/opcua/certificate", opcuaNeededByPolicy.New())
	}
	if s.Key.IsZero() {
		f.Report("/opcua/key", opcuaNeededByPolicy.New())
	}
	return f
}

type channelSettings struct {
	Nodes map[string]string `json:"nodes" title:"Variables" help:"Maps names to node IDs. Prefer a namespace URI (nsu=) to an index (ns=), which can change when the server restarts." required:"true" example:"level=nsu=urn:plant;s=Level" class:"portable"`
	Every odb.Duration      `json:"every" title:"Sampling interval" help:"How often the server checks the variables for changes, from 10ms to 1m. The server may choose another interval." default:"1s" class:"portable"`
}

func validateChannel(spec *odb.ChannelSpec) (f odb.Faults) {
	s := connector.SettingsOf[channelSettings](spec.Settings)
	for _, name := range slices.Sorted(maps.Keys(s.Nodes)) {
		if _, err := parseNode(s.Nodes[name]); err != nil {
			f.Report("/opcua/nodes/"+strings.NewReplacer("~", "~0", "/", "~1").Replace(name), message.Of(err))
		}
	}
	if len(s.Nodes) > maxNodes {
		f.Add("/opcua/nodes", "must have at most %d names", maxNodes)
	}
	if every := s.Every.Std(); every < minInterval || every > maxInterval {
		f.Report("/opcua/every", invalid.FromTo.New("min", "10ms", "max", "1m"))
	}
	readings.ValidateBody(&f, spec)
	readings.ValidateValues(&f, spec, s.Nodes)
	return f
}
