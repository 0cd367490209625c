package cluster

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/hex"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"math/big"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/cluster/clock"
	"signalbox.internal/odb/hostfs"
)

// Names of the files of an authority, and how long certificates live.
const (
	CACertFile = "ca.crt"
	CAKeyFile  = "ca.key"

	caLife   = 20 * 365 * 24 * time.Hour
	nodeLife = 21 * 24 * time.Hour
	// renewBefore is how long before its end a node's certificate is replaced.
	renewBefore = nodeLife / 3
	// backdate lets a box whose clock is behind accept a new certificate. Browsers take
	// none that lasts for more than 398 days.
	backdate = 365 * 24 * time.Hour
)

// Authority is the cluster's own certificate authority: ECDSA P-256, kept in
// two files of one folder that only its owner may read. While it is replaced there are
// two: one issues, both are trusted. Any number of goroutines may use it.
type Authority struct {
	// Now tells the time by which certificates are made and renewed. A node puts its own
	// clock there before it uses the authority.
	Now func() time.Time

	dir    string
	mu     sync.Mutex // who changes what is trusted has it
	trusts atomic.Pointer[trusted]
}

// OpenAuthority opens the authority in dir or, when there is none, makes one for
// the cluster of that name. A folder or key that others may read is refused.
func OpenAuthority(dir, cluster string) (*Authority, error) {
	if err := CheckPrivate(dir); err != nil {
		return nil, err
	}
	a := &Authority{dir: dir, Now: clock.Now}
	pairs, err := readPairs(dir)
	if errors.Is(err, fs.ErrNotExist) {
		err = a.create(cluster)
		if err != nil {
			return nil, fmt.Errorf("create certificate authority in %s: %w", dir, err)
		}
		return a, nil
	}
	if err != nil {
		return nil, fmt.Errorf("open certificate authority in %s: %w", dir, err)
	}
	a.trusts.Store(newTrusted(pairs))
	return a, nil
}

func (a *Authority) create(cluster string) error {
	first, err := newPair(pkix.Name{CommonName: "Signalbox cluster " + cluster}, a.Now())
	if err != nil {
		return err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.write([]pair{first})
}

// newPair makes the certificate of an authority, and its key.
func newPair(name pkix.Name, now time.Time) (p pair, err error) {
	if p.key, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader); err != nil {
		return p, err
	}
	tmpl := &x509.Certificate{
		Subject:               name,
		NotBefore:             now.Add(-backdate),
		NotAfter:              now.Add(caLife),
		KeyUsage:              x509.KeyUsageCertSign | x509.KeyUsageCRLSign,
		BasicConstraintsValid: true,
		IsCA:                  true,
		MaxPathLenZero:        true,
	}
	der, err := sign(tmpl, tmpl, &p.key.PublicKey, p.key)
	if err == nil {
		p.cert, err = x509.ParseCertificate(der)
	}
	return p, err
}

// issuer is the authority that issues now.
func (a *Authority) issuer() pair { return a.trusts.Load().pairs[0] }

// Pool returns the certificate pool that trusts the cluster's authority as it is now,
// and while it is replaced the other one, too. It must not be kept.
func (a *Authority) Pool() *x509.CertPool { return a.trusts.Load().pool }

// CertPath returns the path of the authority's certificate.
func (a *Authority) CertPath() string { return filepath.Join(a.dir, CACertFile) }

// Certificate returns the certificate of the authority that issues; it must not be changed.
func (a *Authority) Certificate() *x509.Certificate { return a.issuer().cert }

// Fingerprint returns the SHA-256 of the certificate of the authority that issues.
func (a *Authority) Fingerprint() string { return Fingerprint(a.Certificate()) }

// Fingerprint returns the SHA-256 of a certificate in hexadecimal digits.
func Fingerprint(cert *x509.Certificate) string {
	sum := sha256.Sum256(cert.Raw)
	return hex.EncodeToString(sum[:])
}

// NodeCertificate returns the certificate of the node whose key is in the
// authority's folder: issued anew when there is none, when a third of its life
// is left or less, or when it lacks one of hosts (names or addresses).
func (a *Authority) NodeCertificate(id *Identity, name string, hosts []string) (tls.Certificate, error) {
	file, issuer := filepath.Join(a.dir, "node.crt"), a.issuer()
	if cert, err := readCertificate(file); err == nil && issuer.fits(cert, id, name, hosts, a.Now()) {
		return tls.Certificate{Certificate: [][]byte{cert.Raw, issuer.cert.Raw}, PrivateKey: id.key, Leaf: cert}, nil
	}
	cert, err := a.Issue(id, name, hosts)
	if err != nil {
		return tls.Certificate{}, err
	}
	// On a disk that takes nothing the node works with it all the same; the next start makes another.
	_ = WritePrivate(file, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert.Certificate[0]}))
	return cert, nil
}

// Issue returns a fresh certificate of a node, good for serving and for calling.
func (a *Authority) Issue(id *Identity, name string, hosts []string) (tls.Certificate, error) {
	tmpl := nodeTemplate(name, a.Now())
	tmpl.IPAddresses, tmpl.DNSNames = splitHosts(hosts)
	issuer := a.issuer()
	der, err := sign(tmpl, issuer.cert, &id.key.PublicKey, issuer.key)
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("issue certificate for node %s: %w", name, err)
	}
	leaf, err := x509.ParseCertificate(der)
	return tls.Certificate{Certificate: [][]byte{der, issuer.cert.Raw}, PrivateKey: id.key, Leaf: leaf}, err
}

// nodeTemplate is what every certificate of a node has: good for serving and for calling.
func nodeTemplate(name string, now time.Time) *x509.Certificate {
	return &x509.Certificate{
		Subject:     pkix.Name{CommonName: name},
		NotBefore:   now.Add(-backdate),
		NotAfter:    now.Add(nodeLife),
		KeyUsage:    x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
}

// fits reports whether cert may go on being used by the node of that key, name and hosts.
func (p pair) fits(cert *x509.Certificate, id *Identity, name string, hosts []string, now time.Time) bool {
	if owner, err := IDOf(cert.PublicKey); err != nil || owner != id.ID() {
		return false
	}
	if cert.Subject.CommonName != name || !lasts(cert, now, renewBefore) || cert.CheckSignatureFrom(p.cert) != nil {
		return false
	}
	for _, h := range hosts {
		if h != "" && cert.VerifyHostname(h) != nil {
			return false
		}
	}
	return true
}

// lasts reports whether a node's certificate is good for so long from now on. One that lasts
// longer than any does was issued while a clock was wrong.
func lasts(cert *x509.Certificate, now time.Time, least time.Duration) bool {
	left := cert.NotAfter.Sub(now)
	return left >= least && left < nodeLife+time.Hour
}

// sign fills in the serial number and returns the signed certificate.
func sign(tmpl, parent *x509.Certificate, key *ecdsa.PublicKey, parentKey *ecdsa.PrivateKey) ([]byte, error) {
	serial, err := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 120))
	if err != nil {
		return nil, err
	}
	tmpl.SerialNumber = serial
	return x509.CreateCertificate(rand.Reader, tmpl, parent, key, parentKey)
}

func readCertificate(path string) (*x509.Certificate, error) {
	text, err := hostfs.ReadFile(path) //nolint:gosec // a file of the node's own folder
	if err != nil {
		return nil, err
	}
	return ReadCertificate(text)
}

// ReadCertificate reads a certificate in PEM form.
func ReadCertificate(text []byte) (*x509.Certificate, error) {
	block, _ := pem.Decode(text)
	if block == nil {
		return nil, errors.New("not a PEM certificate")
	}
	return x509.ParseCertificate(block.Bytes)
}

// RenewBefore is how long before the end of a node's certificate it is replaced.
func RenewBefore() time.Duration { return renewBefore }
