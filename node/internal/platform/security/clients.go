package security

import (
	"context"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"math/big"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/keypair"
)

// clients judges the certificates that clients show, for one definition.
type clients struct {
	trusted  []*x509.Certificate
	roots    *x509.CertPool // of them
	subjects []string
	revoked  revocations // of the definition
	file     string      // of more lists; empty: there is none
	now      func() time.Time

	mu       sync.Mutex
	seen     os.FileInfo
	fault    string
	fromFile atomic.Pointer[revocations]
}

// revocations are the serial numbers that are not good any more, by [revocationKey].
type revocations map[string]struct{}

// revocationKey is a serial number behind the name of the authority that gave it.
func revocationKey(issuer []byte, serial *big.Int) string { return string(issuer) + serial.String() }

// loadClients adds what judges certificates to c.
func loadClients(_ context.Context, m *Manager, c *credential, spec *odb.SecuritySpec, prev *credential) error {
	found, err := keypair.Read([]byte(spec.Authority))
	if err != nil {
		return fmt.Errorf("read the CA certificates: %w", err)
	}
	next := &clients{trusted: found.Certificates, roots: x509.NewCertPool(), subjects: spec.Subjects, file: spec.RevokedFile, now: m.now}
	for _, cert := range found.Certificates {
		next.roots.AddCert(cert)
	}
	if spec.Revoked != "" {
		if next.revoked, err = next.readRevoked([]byte(spec.Revoked)); err != nil {
			return fmt.Errorf("read the revocation lists: %w", err)
		}
	}
	c.client, c.outside = next, next.file != ""
	if next.file == "" {
		return nil
	}
	if prev.usable() && prev.client != nil && prev.client.file == next.file {
		next.fromFile.Store(prev.client.fromFile.Load())
	}
	if next.look(m.log); next.fromFile.Load() == nil { // without its lists it would let in who is shut out
		return errors.New(next.fault)
	}
	return nil
}

// look reads the file of revocation lists when it has changed. One that cannot be read
// changes nothing but the log.
func (c *clients) look(log *slog.Logger) {
	if c.file == "" {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	info, err := os.Stat(c.file)
	if err == nil && c.seen != nil && unchanged(c.seen, info) {
		return
	}
	var all revocations
	if err == nil {
		all, err = c.readFile(info)
	}
	if err == nil {
		c.seen, c.fault = info, ""
		c.fromFile.Store(&all)
		return
	}
	if text := "read the revocation lists: " + err.Error(); text != c.fault {
		c.fault = text
		log.Warn("cannot read revocation lists; keeping the last good ones", "error", err)
	}
}

func (c *clients) readFile(info os.FileInfo) (revocations, error) {
	const most = 64 << 20
	if !info.Mode().IsRegular() || info.Size() > most {
		return nil, fmt.Errorf("%s must be a regular file of at most 64 MiB", c.file)
	}
	raw, err := os.ReadFile(c.file)
	if err != nil {
		return nil, err
	}
	all, err := c.readRevoked(raw)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", c.file, err)
	}
	return all, nil
}

// readRevoked reads lists. Each must be signed by a certificate that is trusted here.
func (c *clients) readRevoked(raw []byte) (revocations, error) {
	lists, err := keypair.ReadRevoked(raw)
	if err != nil {
		return nil, err
	}
	all := revocations{}
	for _, list := range lists {
		if !slices.ContainsFunc(c.trusted, func(by *x509.Certificate) bool { return list.CheckSignatureFrom(by) == nil }) {
			return nil, fmt.Errorf("the revocation list of %s is not signed by any certificate in authority; add the issuer's certificate", list.Issuer)
		}
		for _, entry := range list.RevokedCertificateEntries {
			all[revocationKey(list.RawIssuer, entry.SerialNumber)] = struct{}{}
		}
	}
	return all, nil
}

// check judges what a client shows: its certificate, and those between it and its authority.
func (c *clients) check(shown []*x509.Certificate) error {
	leaf, between := shown[0], x509.NewCertPool()
	for _, cert := range shown[1:] {
		between.AddCert(cert)
	}
	chains, err := leaf.Verify(x509.VerifyOptions{
		Roots: c.roots, Intermediates: between, CurrentTime: c.now(), KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	})
	if invalid, ok := errors.AsType[x509.CertificateInvalidError](err); ok && invalid.Reason == x509.Expired {
		return errors.New("it has expired or is not yet valid")
	}
	if err != nil {
		return errors.New("it is not signed for client authentication by a trusted CA")
	}
	if !slices.ContainsFunc(chains, func(chain []*x509.Certificate) bool { return !slices.ContainsFunc(chain, c.isRevoked) }) {
		return errors.New("it has been revoked")
	}
	names := subjectsOf(leaf)
	if len(c.subjects) > 0 && !slices.ContainsFunc(c.subjects, func(want string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(name, want) })
	}) {
		return errSubject
	}
	return nil
}

// errSubject is what a good certificate of somebody else yields.
var errSubject = errors.New("its subject is not allowed")

func (c *clients) isRevoked(cert *x509.Certificate) bool {
	key := revocationKey(cert.RawIssuer, cert.SerialNumber)
	_, listed := c.revoked[key]
	if more := c.fromFile.Load(); more != nil && !listed {
		_, listed = (*more)[key]
	}
	return listed
}

// subjectsOf returns whom a certificate stands for, the name for people first.
func subjectsOf(cert *x509.Certificate) []string {
	var all []string
	if cert.Subject.CommonName != "" {
		all = append(all, cert.Subject.CommonName)
	}
	all = slices.Concat(all, cert.DNSNames, cert.EmailAddresses)
	for _, uri := range cert.URIs {
		all = append(all, uri.String())
	}
	for _, ip := range cert.IPAddresses {
		all = append(all, ip.String())
	}
	return all
}

func hasCertificate(r *http.Request) bool { return r.TLS != nil && len(r.TLS.PeerCertificates) > 0 }

func verifyCertificate(c *credential, r *http.Request, _ string) (*Identity, verdict, string) {
	if err := c.client.check(r.TLS.PeerCertificates); err != nil {
		return nil, rejected, "the client certificate was rejected: " + err.Error()
	}
	return c.client.identity(c.name, r.TLS.PeerCertificates[0]), tokenGood, ""
}

func (c *clients) identity(security string, leaf *x509.Certificate) *Identity {
	names, sum := subjectsOf(leaf), sha256.Sum256(leaf.Raw)
	id := &Identity{Security: security, Type: "certificate", Claims: map[string]any{
		"subject": leaf.Subject.String(), "issuer": leaf.Issuer.String(), "serial": leaf.SerialNumber.Text(16),
		"sha256": hex.EncodeToString(sum[:]), "names": names,
	}}
	if len(names) > 0 {
		id.Name = names[0]
	}
	return id
}

// certificateOwner finds a definition beyond names that takes the client's certificate.
func certificateOwner(t *table, r *http.Request, names []string) string {
	if !hasCertificate(r) {
		return ""
	}
	for _, c := range t.certs[:min(len(t.certs), maxOthers)] {
		if !slices.Contains(names, c.name) && c.client.check(r.TLS.PeerCertificates) == nil {
			return c.name
		}
	}
	return ""
}

// onlyCertificates reports whether a client certificate grants access, and nothing else does.
func (t *table) onlyCertificates(names []string) bool {
	found := false
	for _, name := range names {
		if c := t.byName[name]; c != nil && c.enabled {
			if !c.kind.handshake {
				return false
			}
			found = true
		}
	}
	return found
}
