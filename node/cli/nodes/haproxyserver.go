package nodes

import (
	"cmp"
	"fmt"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/nodeapi"
)

// haproxyServer is one node as an HAProxy backend server.
type haproxyServer struct {
	Name, Address string
	TLS           bool
	VerifyHost    string // the name that its certificate must have
	SNI           bool   // VerifyHost is a DNS name that selects the certificate
	Guessed       bool   // no certificate is known to have VerifyHost
}

var (
	dnsName    = regexp.MustCompile(`^[A-Za-z0-9_][A-Za-z0-9_.-]*$`)
	commonName = regexp.MustCompile(`(?:^|,)CN=([\w .:-]+)(?:,|$)`)
)

func (h haproxy) server(n nodeapi.Node) (haproxyServer, error) {
	at, err := url.Parse(n.Traffic)
	if err != nil || at.Host == "" {
		return haproxyServer{}, fmt.Errorf("generate server entry for node %s: its traffic address is unknown because the node has not been seen yet", screen.Clean(n.Name))
	}
	s := haproxyServer{Name: n.Name, Address: at.Host, TLS: at.Scheme == "https"}
	if !s.TLS {
		return s, nil
	}
	cert := certificateOf(h.Certificates, n.Name)
	if s.VerifyHost = cmp.Or(h.ServerName, hostName(cert.Hosts, at.Hostname())); s.VerifyHost != "" {
		s.SNI = true
	} else if cn := commonName.FindStringSubmatch(cert.Subject); cn != nil { // HAProxy 2.6 matches DNS names and the CN, but no IP addresses
		s.VerifyHost = cn[1]
	} else {
		s.VerifyHost, s.Guessed = at.Hostname(), true
	}
	return s, nil
}

// certificateOf returns the default certificate of a node's traffic port. For a node that did not
// respond it returns one from a definition, because all nodes serve those.
func certificateOf(all []nodeapi.NodeCertificate, node string) nodeapi.Certificate {
	var shared nodeapi.Certificate
	for _, c := range all {
		switch {
		case c.Traffic == nil:
		case c.Node == node:
			return *c.Traffic
		case strings.HasPrefix(c.Traffic.Source, "certificate/"):
			shared = *c.Traffic
		}
	}
	return shared
}

// hostName returns a DNS name that a certificate's hosts cover, preferably own; "" if there is none.
func hostName(hosts []string, own string) string {
	var names []string
	for _, host := range hosts {
		name := strings.Replace(host, "*.", "signalbox.", 1)
		if _, err := netip.ParseAddr(host); err != nil && dnsName.MatchString(name) {
			names = append(names, name)
		}
	}
	switch {
	case slices.Contains(names, own):
		return own
	case len(names) > 0:
		return names[0]
	}
	return ""
}
