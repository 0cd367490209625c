package keypair

import (
	"bytes"
	"cmp"
	"crypto"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// longest is the most certificates that a chain has.
const longest = 10

// Pairs returns each key with its certificate and the chain behind it, from the
// certificate to the authority, as far as it was found. Of several certificates for one
// key the newest counts. alone are the keys that no certificate belongs to.
func (f Found) Pairs() (pairs []tls.Certificate, alone []crypto.Signer) {
	for i, key := range f.Keys {
		repeated := Found{Keys: f.Keys[:i]}.HasKey(key)
		leaf := f.newestOf(key)
		switch {
		case repeated:
		case leaf == nil:
			alone = append(alone, key)
		default:
			pairs = append(pairs, tls.Certificate{Certificate: f.chain(leaf), PrivateKey: key, Leaf: leaf})
		}
	}
	return pairs, alone
}

// Pair returns the one key with its certificate.
func (f Found) Pair() (tls.Certificate, error) {
	pairs, alone := f.Pairs()
	switch {
	case len(f.Certificates) == 0:
		return tls.Certificate{}, errors.New("no certificate found")
	case len(f.Keys) == 0:
		return tls.Certificate{}, errors.New("no private key found")
	case len(pairs) == 0:
		return tls.Certificate{}, fmt.Errorf("the private key does not match the certificate for %s", Title(f.Certificates[0]))
	case len(pairs)+len(alone) > 1:
		return tls.Certificate{}, fmt.Errorf("found %d private keys, expected one", len(pairs)+len(alone))
	}
	return pairs[0], nil
}

func (f Found) newestOf(key crypto.Signer) *x509.Certificate {
	var newest *x509.Certificate
	for _, c := range f.Certificates {
		if same(c.PublicKey, key.Public()) && (newest == nil || c.NotBefore.After(newest.NotBefore)) {
			newest = c
		}
	}
	return newest
}

// HasKey says whether a key is among those of f.
func (f Found) HasKey(key crypto.Signer) bool {
	return slices.ContainsFunc(f.Keys, func(k crypto.Signer) bool { return same(k.Public(), key.Public()) })
}

func same(a, b crypto.PublicKey) bool {
	key, ok := a.(interface{ Equal(x crypto.PublicKey) bool })
	return ok && key.Equal(b)
}

// chain puts what leads from a certificate to its authority into order.
func (f Found) chain(leaf *x509.Certificate) [][]byte {
	out := [][]byte{leaf.Raw}
	for at := leaf; len(out) < longest && !bytes.Equal(at.RawIssuer, at.RawSubject); {
		i := slices.IndexFunc(f.Certificates, func(c *x509.Certificate) bool { return signed(c, at) })
		if i < 0 {
			break
		}
		at = f.Certificates[i]
		out = append(out, at.Raw)
	}
	return out
}

func signed(by, cert *x509.Certificate) bool {
	return bytes.Equal(by.RawSubject, cert.RawIssuer) && by.CheckSignature(cert.SignatureAlgorithm, cert.RawTBSCertificate, cert.Signature) == nil
}

// Names returns the hosts that a certificate is for, in lower case: DNS names, with
// wildcards as *.example.com, and IP addresses. An old certificate without any has its
// common name.
func Names(cert *x509.Certificate) []string {
	var out []string
	for _, name := range cert.DNSNames {
		out = append(out, strings.ToLower(strings.TrimSuffix(name, ".")))
	}
	for _, ip := range cert.IPAddresses {
		out = append(out, ip.String())
	}
	if cn := cert.Subject.CommonName; len(out) == 0 && cn != "" && !strings.Contains(cn, " ") {
		out = append(out, strings.ToLower(cn))
	}
	return out
}

// Title names a certificate for people: by its first host, or else by its subject.
func Title(cert *x509.Certificate) string {
	names := Names(cert)
	if len(names) == 0 {
		return cmp.Or(cert.Subject.String(), "serial number "+cert.SerialNumber.Text(16))
	}
	return names[0]
}
