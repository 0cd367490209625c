package odb

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/netip"
	"strconv"
	"strings"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var relayHost = message.Template{Code: "setting_host", Text: "must be a host name or IP address without a user or port, such as relay.example.com"}

var tunnelHostKey = message.Template{
	Code: "tunnel_host_key",
	Text: "must be fingerprints that start with SHA256:, as ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub prints them on the relay",
}

// TunnelSpec forwards a port of an SSH server, the relay, to the control port of one node.
type TunnelSpec struct {
	Host          string   `json:"host" title:"Host" help:"Host name or address of the relay, an OpenSSH server." required:"true" example:"relay.example.com" class:"site"`
	Port          int      `json:"port" title:"Port" help:"The relay's SSH port." default:"22" min:"1" max:"65535" beside:"host" class:"site"`
	Username      string   `json:"username" title:"User" help:"The cluster's account on the relay." required:"true" class:"site"`
	PrivateKey    Secret   `json:"private_key" title:"Private key" help:"The account's private key, in OpenSSH or PEM format and without a passphrase. It is encrypted at rest." required:"true" class:"site"`
	HostKey       string   `json:"host_key" title:"Host key fingerprints" help:"SHA256 fingerprints of the relay's accepted host keys, separated by commas. Any other key is rejected." required:"true" example:"SHA256:4k1…" class:"site"`
	RemotePort    int      `json:"remote_port" title:"Port on the relay" help:"The port on the relay that is forwarded to the cluster. Each cluster needs its own." required:"true" min:"1" max:"65535" example:"18183" class:"site"`
	RemoteAddress string   `json:"remote_address" title:"Address on the relay" help:"The IP address on which the relay listens. With a loopback address, clients must log in to the relay. Any other, such as 0.0.0.0, requires GatewayPorts clientspecified there." default:"127.0.0.1" class:"site"`
	Allow         []string `json:"allow" title:"Allowed networks" help:"The relay may have a private, loopback or metadata address only if it is in one of these networks." example:"10.20.0.0/16" class:"site"`
	Enabled       bool     `json:"enabled" title:"Enabled" help:"Disabling a tunnel closes the connections that use it." default:"true" class:"site"`
	Description   string   `json:"description" title:"Description" help:"Free-form notes." multiline:"true" advanced:"true" class:"site"`
}

// Fingerprints returns the entries of HostKey, without base64 padding.
func (s *TunnelSpec) Fingerprints() []string {
	return (&SFTPConnection{HostKey: s.HostKey}).Fingerprints()
}

// Claims implements [Claimer].
func (s *TunnelSpec) Claims() []string {
	return []string{fmt.Sprintf("uses port %d of the relay %s:%d", s.RemotePort, strings.ToLower(s.Host), s.Port)}
}

// Validate implements [Spec].
func (s *TunnelSpec) Validate() Faults {
	var f Faults
	const maxHost = 253
	if _, err := netip.ParseAddr(s.Host); len(s.Host) > maxHost || err != nil && strings.ContainsAny(s.Host, ":/@[] \t\r\n") {
		f.Report("/host", relayHost.New())
	}
	valid := len(s.Fingerprints()) > 0
	for _, fingerprint := range s.Fingerprints() {
		digits, prefixed := strings.CutPrefix(fingerprint, "SHA256:")
		sum, err := base64.RawStdEncoding.DecodeString(digits)
		valid = valid && prefixed && err == nil && len(sum) == sha256.Size
	}
	if !valid {
		f.Report("/host_key", tunnelHostKey.New())
	}
	// A name such as localhost stands for two sockets, which two nodes could bind at once.
	if _, err := netip.ParseAddr(s.RemoteAddress); err != nil {
		f.Report("/remote_address", invalid.Syntax.New("subject", "an IP address", "example", "127.0.0.1").Extended(" or 0.0.0.0"))
	}
	for i, network := range s.Allow {
		if _, err := ParsePrefix(network); err != nil {
			f.Report("/allow/"+strconv.Itoa(i), message.Of(err))
		}
	}
	if s.PrivateKey.IsOutside() {
		f.Report("/private_key", invalid.SecretReference.New("subject", "key"))
	}
	return f
}
