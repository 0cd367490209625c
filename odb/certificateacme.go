package odb

import (
	"net/mail"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var (
	acmeURLCredentials = message.Template{Code: "acme_url_credentials", Text: "must not contain credentials; set eab_key_id and eab_key"}
	acmeEabPair        = message.Template{Code: "acme_eab_pair", Text: "eab_key_id and eab_key must be set together"}
	acmeHostCount      = message.Template{Code: "acme_host_count", Text: "has {count} hosts; at most {max} are allowed, so use several certificates"}
	acmeWildcard       = message.Template{Code: "acme_wildcard", Text: "a wildcard cannot be ordered automatically; list each host, or upload a wildcard certificate"}
	acmeHostName       = message.Template{
		Code: "acme_host_name",
		Text: "must be a host name such as shop.example.com, without https:// or a port; write an international name in its xn-- form",
	}
)

// ACMERules say how the cluster orders and renews a certificate (RFC 8555). They apply if Hosts is not empty.
type ACMERules struct {
	Hosts       []string   `json:"hosts" title:"Hosts" help:"Host names or IP addresses that the certificate covers. Each must lead to this cluster. Wildcards are not supported." example:"shop.example.com" class:"site"`
	Email       string     `json:"email" title:"Contact email" help:"Address at which the CA can contact you. Some CAs require one." example:"ops@example.com" class:"site"`
	Directory   string     `json:"directory" title:"Directory URL" help:"ACME address of the CA. The default is Let's Encrypt, which is free and issues certificates only for public hosts." default:"https://acme-v02.api.letsencrypt.org/directory" class:"site"`
	Allow       []string   `json:"allow" title:"Allowed networks" help:"The CA and its proxy may have a private, loopback or metadata address only if it is in one of these networks." example:"10.20.0.0/16" class:"site"`
	AcceptTerms bool       `json:"accept_terms" title:"Accept the CA's terms of service" help:"Required to order a certificate. Public CAs publish the host names of every certificate." class:"site"`
	Challenge   string     `json:"challenge" title:"Challenge" help:"How the CA verifies each host. auto: on port 80 or port 443, whichever reaches the traffic port; http-01: on port 80; tls-alpn-01: on port 443." enum:"auto,http-01,tls-alpn-01" default:"auto" advanced:"true" class:"site"`
	Profile     string     `json:"profile,omitempty" title:"Certificate profile" help:"The kind of certificate to order, such as tlsserver or shortlived, if the CA offers a choice. If empty, the CA chooses, except that IP addresses get shortlived where it is offered. At Let's Encrypt, such a certificate lasts about six days." advanced:"true" class:"site"`
	EABKeyID    string     `json:"eab_key_id" title:"External account key ID" help:"Key ID for external account binding (EAB), if the CA requires an existing customer account." advanced:"true" class:"site"`
	EABKey      Secret     `json:"eab_key" title:"External account HMAC key" help:"The Base64 key that the CA issued with the key ID." advanced:"true" class:"site"`
	TLS         TLSRules   `json:"tls" title:"TLS" help:"Server verification and client certificate for the directory URL." advanced:"true"`
	Proxy       ProxyRules `json:"proxy" title:"Proxy" help:"HTTP proxy for requests to the CA." advanced:"true"`
}

const (
	maxACMEHosts  = 100
	maxHostLength = 253
)

var dnsName = regexp.MustCompile(`^([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)*[a-z]([a-z0-9-]{0,61}[a-z0-9])?$`)

// Active reports whether the rules request a certificate. r can be nil.
func (r *ACMERules) Active() bool { return r != nil && len(r.Hosts) > 0 }

// tidy writes the hosts as certificates have them.
func (r *ACMERules) tidy() {
	r.TLS.tidy()
	r.Email, r.Directory = strings.TrimSpace(r.Email), strings.TrimSpace(r.Directory)
	r.Profile = strings.TrimSpace(r.Profile)
	for i, host := range r.Hosts {
		r.Hosts[i] = strings.TrimSuffix(strings.ToLower(strings.TrimSpace(host)), ".")
		if address, err := netip.ParseAddr(r.Hosts[i]); err == nil {
			r.Hosts[i] = address.Unmap().String()
		}
	}
}

// Validate implements [Spec].
func (r *ACMERules) Validate() Faults {
	var f Faults
	if !r.Active() {
		return nil
	}
	r.validateHosts(&f)
	if address, err := mail.ParseAddress(r.Email); r.Email != "" && (err != nil || address.Address != r.Email) {
		f.Report("/email", invalid.Syntax.New("subject", "one address", "example", "ops@example.com").Extended(", got %q", r.Email))
	}
	switch u, err := url.Parse(r.Directory); {
	case err != nil || u.Scheme != "https" || u.Hostname() == "":
		f.Report("/directory", invalid.Syntax.New("subject", "an HTTPS URL", "example", "https://ca.example.com/acme/directory"))
	case u.User != nil:
		f.Report("/directory", acmeURLCredentials.New())
	}
	for i, network := range r.Allow {
		if _, err := ParsePrefix(network); err != nil {
			f.Report("/allow/"+strconv.Itoa(i), message.Of(err))
		}
	}
	if (r.EABKeyID == "") != r.EABKey.IsZero() {
		f.Report("/eab_key", acmeEabPair.New())
	}
	if (r.TLS.Cert == "") != r.TLS.Key.IsZero() {
		f.Report("/tls/key", invalid.ClientKeyPair.New())
	}
	r.TLS.rejectMode(&f, "ACME always uses TLS")
	return f
}

func (r *ACMERules) validateHosts(f *Faults) {
	if len(r.Hosts) > maxACMEHosts {
		f.Report("/hosts", acmeHostCount.New("count", strconv.Itoa(len(r.Hosts)), "max", strconv.Itoa(maxACMEHosts)))
		return
	}
	for i, host := range r.Hosts {
		address, err := netip.ParseAddr(host)
		switch at := "/hosts/" + strconv.Itoa(i); {
		case slices.Index(r.Hosts, host) < i:
			f.Report(at, invalid.NameTwice.New("name", strconv.Quote(host)))
		case err == nil && address.Zone() == "":
		case strings.Contains(host, "*"):
			f.Report(at, acmeWildcard.New())
		case len(host) > maxHostLength || !dnsName.MatchString(host):
			f.Report(at, acmeHostName.New())
		}
	}
}
