package odb

import (
	"net/netip"
	"strings"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var noStarttls = message.Template{Code: "no_starttls", Text: "must be required or none, because {type} has no STARTTLS"}

// validateServer checks the settings that protocols with a host and a port share. startTLS is
// whether the protocol can upgrade an unencrypted connection.
func (s *OutgoingSpec) validateServer(f *Faults, startTLS bool) {
	s.validateHost(f)
	s.validateStartTLS(f, startTLS)
	s.validateTimeout(f)
}

func (s *OutgoingSpec) validateHost(f *Faults) {
	_, err := netip.ParseAddr(s.Host)
	switch {
	case s.Host == "":
		f.Report("/host", invalid.Required.New())
	case err != nil && strings.ContainsAny(s.Host, ":/@ \t\r\n"):
		f.Report("/host", invalid.Host.New().Extended(", port or user name"))
	}
}

func (s *OutgoingSpec) validateStartTLS(f *Faults, supported bool) {
	if s.TLS.Mode == TLSStart && !supported {
		f.Report("/tls/mode", noStarttls.New("type", s.Type))
	}
}

func (s *OutgoingSpec) validateTimeout(f *Faults) {
	if s.Timeout == 0 {
		f.Report("/timeout", invalid.Positive.New())
	}
}
