package sql

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
)

// clientTLS returns the definition's TLS settings for a server at host.
func (c sqlConfig) clientTLS(host string) (*tls.Config, error) {
	conf, err := c.tls()
	if err != nil {
		return nil, err
	}
	conf.ServerName = cmp.Or(conf.ServerName, host)
	return conf, nil
}

// verifyAs makes conf expect name in the server's certificate instead of conf.ServerName. With an
// empty name, it verifies only the chain.
func verifyAs(conf *tls.Config, name string) {
	if conf.InsecureSkipVerify {
		return
	}
	conf.InsecureSkipVerify = true
	conf.VerifyConnection = func(state tls.ConnectionState) error {
		options := x509.VerifyOptions{DNSName: name, Roots: conf.RootCAs, Intermediates: x509.NewCertPool()}
		if conf.Time != nil {
			options.CurrentTime = conf.Time()
		}
		for _, cert := range state.PeerCertificates[1:] {
			options.Intermediates.AddCert(cert)
		}
		if _, err := state.PeerCertificates[0].Verify(options); err != nil {
			return &tls.CertificateVerificationError{UnverifiedCertificates: state.PeerCertificates, Err: err}
		}
		return nil
	}
}
