package odb

import (
	"strings"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/keypair"
	"signalbox.internal/odb/message"
)

var acmeTerms = message.Template{Code: "acme_terms", Text: "accept the CA's terms of service to order a certificate"}

// CertificateSpec is a certificate that the traffic port of every node shows to the
// clients that ask for one of its hosts.
type CertificateSpec struct {
	Enabled     bool       `json:"enabled" title:"Enabled" help:"A disabled certificate is not served to clients." default:"true" class:"site"`
	Certificate string     `json:"certificate" title:"Certificate" help:"The PEM certificate and its intermediate CA certificates, in any order. A private key included here is moved to the key field. Leave empty if key refers to a file on the nodes that also contains the certificates." multiline:"true" class:"site"`
	Key         Secret     `json:"key" title:"Key" help:"The PEM private key: RSA, ECDSA or Ed25519, without a passphrase. A key file on the nodes is reloaded when it changes, along with any certificates in it." class:"site" with:"certificate"`
	ACME        *ACMERules `json:"acme,omitempty" title:"Automatic certificate" help:"Order and renew the certificate automatically through ACME. Public port 80 or 443 of each host must reach the traffic port. An uploaded certificate is served until the first one is issued."`
	Default     bool       `json:"default" title:"Default" help:"Serve this certificate to clients that send no host name (SNI), or one that no certificate matches. If no default is set, the first certificate by host name is used." class:"site"`
	Description string     `json:"description" title:"Description" help:"Free-form notes." multiline:"true" class:"site"`

	bindings
}

// tidy puts each part of what was pasted where it belongs: keys are sealed, certificates
// are not.
func (s *CertificateSpec) tidy() {
	if s.ACME != nil {
		s.ACME.tidy()
	}
	s.Certificate = keypair.Repair(s.Certificate)
	if key := s.Key.Clear(); key != "" {
		s.Key = ClearSecret(keypair.Repair(key))
	}
	public, keys := keypair.Split(s.Certificate)
	if keys != "" {
		s.Certificate, s.Key = public, ClearSecret(keys)
		return
	}
	public, keys = keypair.Split(s.Key.Clear())
	if keys != "" && strings.TrimSpace(s.Certificate) == "" && keypair.HasCertificate(public) {
		s.Certificate, s.Key = public, ClearSecret(keys)
	}
}

// Validate checks that there is a certificate or that one can be ordered, and that a key which is not
// sealed yet belongs to it.
func (s *CertificateSpec) Validate() Faults {
	var f Faults
	if s.ACME.Active() && s.Enabled && !s.ACME.AcceptTerms {
		f.Report("/acme/accept_terms", acmeTerms.New())
	}
	if s.Key.IsZero() && strings.TrimSpace(s.Certificate) == "" {
		if s.ACME.Active() {
			return f
		}
		if s.ACME != nil && (s.ACME.AcceptTerms || s.ACME.Email != "") {
			f.Report("/acme/hosts", invalid.FieldRequired.New("field", "hosts"))
			return f
		}
	}
	found, err := keypair.Read([]byte(s.Certificate))
	switch {
	case s.Key.IsZero():
		f.Report("/key", invalid.FieldRequired.New("field", "key").Extended(": the certificate's private key"))
	case strings.TrimSpace(s.Certificate) == "" && s.Key.IsOutside():
		return f
	}
	switch {
	case strings.TrimSpace(s.Certificate) == "":
		f.Report("/certificate", invalid.FieldRequired.New("field", "certificate"))
	case err != nil:
		f.Report("/certificate", message.Of(err))
	case len(found.Certificates) == 0:
		f.Report("/certificate", invalid.NoCertificate.New())
	}
	if s.Key.Clear() == "" {
		return f
	}
	private, err := keypair.Read([]byte(s.Key.Clear()))
	if err == nil && len(f) == 0 {
		_, err = found.And(private).Pair()
	}
	if err != nil {
		f.Report("/key", message.Of(err))
	}
	return f
}

// Claims allows one default a cluster.
func (s *CertificateSpec) Claims() []string {
	if !s.Default || !s.Enabled {
		return nil
	}
	return []string{"is the default"}
}
