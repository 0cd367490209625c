// Package tlsclient makes the TLS settings of a connection from what its definition says.
// It offers [Config] and [Advice].
package tlsclient

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/keypair"
)

// Config returns the settings. The server's certificate is judged by now; nil means
// time.Now. openKey opens the key of the client certificate, and is called only when there
// is one.
func Config(rules odb.TLSRules, now func() time.Time, openKey func(odb.Secret) (string, error)) (*tls.Config, error) {
	conf := &tls.Config{
		Time:       now,
		ServerName: rules.ServerName, MinVersion: tls.VersionTLS12,
		InsecureSkipVerify: rules.SkipVerify,
	}
	if version, ok := map[string]uint16{"1.0": tls.VersionTLS10, "1.1": tls.VersionTLS11, "1.3": tls.VersionTLS13}[rules.MinVersion]; ok {
		conf.MinVersion = version
	}
	if rules.MaxVersion == "1.2" {
		conf.MaxVersion = tls.VersionTLS12
	}
	if rules.Legacy {
		conf.CipherSuites = legacySuites()
	}
	// IIS and Apache renegotiate to request a client certificate, or other ciphers, for some paths.
	if rules.Legacy || rules.Cert != "" {
		conf.Renegotiation = tls.RenegotiateFreelyAsClient
	}
	if rules.CA != "" {
		conf.RootCAs = x509.NewCertPool()
		if !conf.RootCAs.AppendCertsFromPEM([]byte(keypair.Repair(rules.CA))) {
			return nil, errors.New("the CA certificates are not in PEM format")
		}
	}
	if rules.Cert == "" {
		return conf, nil
	}
	key, err := openKey(rules.Key)
	if err != nil {
		return nil, fmt.Errorf("read the client key: %w", err)
	}
	found, err := keypair.Read([]byte(rules.Cert + "\n" + key))
	if err != nil {
		return nil, fmt.Errorf("read the client certificate and its key: %w", err)
	}
	pair, err := found.Pair()
	if err != nil {
		return nil, fmt.Errorf("use the client certificate: %w", err)
	}
	conf.Certificates = []tls.Certificate{pair}
	return conf, nil
}

// legacySuites returns all cipher suites except RC4. crypto/tls still prefers the strong ones.
func legacySuites() (ids []uint16) {
	for _, suite := range slices.Concat(tls.CipherSuites(), tls.InsecureCipherSuites()) {
		if !strings.Contains(suite.Name, "RC4") {
			ids = append(ids, suite.ID)
		}
	}
	return ids
}
