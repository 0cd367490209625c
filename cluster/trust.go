package cluster

import (
	"crypto/sha256"
	"crypto/subtle"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"sync"
	"time"

	"signalbox.internal/cluster/clock"
)

// PeerProtocol is the ALPN name by which nodes speak to each other on the
// control port; without it a caller is a person.
const PeerProtocol = "signalbox-peer/1"

// TrunkProtocol is the ALPN name by which a node forwards its clients' requests to another
// node's control port. One connection carries many requests at a time.
const TrunkProtocol = "signalbox-trunk/1"

// RedisProtocol is the ALPN name by which a node reaches the data of the embedded Redis on
// another one.
const RedisProtocol = "signalbox-redis/1"

// ReplicaProtocol is the ALPN name by which the replicas of an ODB that the nodes keep
// themselves reach each other.
const ReplicaProtocol = "signalbox-odb/1"

// StandingProtocol is the ALPN name by which a node asks whether it was removed. No authority
// has to vouch for either side, because the one that does may have been replaced since.
const StandingProtocol = "signalbox-standing/1"

// PinnedTLS returns the configuration of a client that takes no server but one
// whose chain ends in the authority with that SHA-256 (hexadecimal): nothing is
// sent before that is proved. got receives the authority's certificate.
func PinnedTLS(ca string, got func(*x509.Certificate)) (*tls.Config, error) {
	return PinnedTLSAt(clock.Now, ca, got)
}

// PinnedTLSAt is like [PinnedTLS], but checks the expiry of certificates by the given clock.
func PinnedTLSAt(now func() time.Time, ca string, got func(*x509.Certificate)) (*tls.Config, error) {
	want, err := hex.DecodeString(ca)
	if err != nil || len(want) != sha256.Size {
		return nil, errors.New("the certificate authority's fingerprint is not a hexadecimal SHA-256 hash")
	}
	return &tls.Config{
		MinVersion:         tls.VersionTLS13,
		InsecureSkipVerify: true, //nolint:gosec // VerifyConnection checks more
		VerifyConnection: func(s tls.ConnectionState) error {
			for _, cert := range s.PeerCertificates {
				sum := sha256.Sum256(cert.Raw)
				if subtle.ConstantTimeCompare(sum[:], want) != 1 {
					continue
				}
				if err := chainsTo(s.PeerCertificates[0], cert, now()); err != nil {
					return err
				}
				if got != nil {
					got(cert)
				}
				return nil
			}
			return &foreignAuthorityError{Want: ca, Got: presented(s.PeerCertificates)}
		},
	}, nil
}

// ShownTLS returns the configuration of a client that does not know the cluster
// yet: it takes any server whose chain ends in an authority that the server shows,
// and the same one each time. got receives that authority's certificate; people
// have to find out whether it is the right one before a secret is sent.
func ShownTLS(got func(*x509.Certificate)) *tls.Config {
	var first *x509.Certificate
	var mu sync.Mutex
	return &tls.Config{
		MinVersion:         tls.VersionTLS13,
		InsecureSkipVerify: true, //nolint:gosec // VerifyConnection checks what can be known
		VerifyConnection: func(s tls.ConnectionState) error {
			mu.Lock()
			defer mu.Unlock()
			for i, cert := range s.PeerCertificates {
				if i == 0 || !cert.IsCA || first != nil && !first.Equal(cert) {
					continue
				}
				if err := chainsTo(s.PeerCertificates[0], cert, clock.Now()); err != nil {
					return err
				}
				first = cert
				got(cert)
				return nil
			}
			e := &foreignAuthorityError{Got: presented(s.PeerCertificates)}
			if first != nil {
				e.Want = Fingerprint(first)
			}
			return e
		},
	}
}

// ErrUnexpectedCA matches the error of [PinnedTLS] and [ShownTLS] for a server that does not
// present the expected certificate authority.
var ErrUnexpectedCA = errors.New("unexpected certificate authority")

// foreignAuthorityError says that a server belongs to another cluster than expected.
type foreignAuthorityError struct {
	Want, Got string // SHA-256 of authorities; Got is empty when it showed none
}

// Error implements error.
func (e *foreignAuthorityError) Error() string {
	if e.Got == "" {
		return "the server presented no certificate authority: this is not a node's control port, or the connection is being intercepted"
	}
	return fmt.Sprintf("the server's certificate authority is %.16s…, expected %.16s…: this is another cluster, its keys were replaced, or the connection is being intercepted", e.Got, e.Want)
}

// Is matches [ErrUnexpectedCA].
func (*foreignAuthorityError) Is(target error) bool { return target == ErrUnexpectedCA }

// presented returns the fingerprint of the authority in a chain.
func presented(chain []*x509.Certificate) string {
	for _, c := range chain {
		if c.IsCA {
			return Fingerprint(c)
		}
	}
	return ""
}

// chainsTo checks that leaf was issued by ca and holds now.
func chainsTo(leaf, ca *x509.Certificate, now time.Time) error {
	pool := x509.NewCertPool()
	pool.AddCert(ca)
	_, err := leaf.Verify(x509.VerifyOptions{
		Roots: pool, CurrentTime: judgedAt(leaf, now), KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny},
	})
	if err != nil {
		return fmt.Errorf("verify server certificate: %w", err)
	}
	return nil
}

// PeerConfig is what two nodes need to know each other.
type PeerConfig struct {
	Certificate func() *tls.Certificate // the node's own, as it is now
	Pool        func() *x509.CertPool   // the cluster's authority, as it is now
	// Member reports whether a node of that id is a member now: a certificate
	// alone does not make one, so that who was removed stays out.
	Member func(id string) bool
	// Now is the node's clock; nil means that of the system.
	Now func() time.Time
}

func (c PeerConfig) now() time.Time {
	if c.Now == nil {
		return clock.Now()
	}
	return c.Now()
}

// judgedAt is the time by which a certificate of the cluster is judged. One that begins
// later than now was issued by a box that knows the time better, or not at all: neither is
// a reason to stay apart.
func judgedAt(cert *x509.Certificate, now time.Time) time.Time {
	if now.Before(cert.NotBefore) {
		return cert.NotBefore
	}
	return now
}

// errNoPeer is what a node that is no member gets.
var errNoPeer = errors.New("the node is not a member of the cluster; it was removed or has not joined")

// ClientTLS returns the configuration by which a node calls another, to speak one of
// these protocols. want is the id of the one to be reached; empty takes any member.
func (c PeerConfig) ClientTLS(want string, protocols ...string) *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS13, NextProtos: protocols,
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return c.Certificate(), nil },
		InsecureSkipVerify:   true, //nolint:gosec // VerifyConnection checks the chain and, in place of a name, the key
		VerifyConnection: func(s tls.ConnectionState) error {
			id, err := c.Check(s)
			if err == nil && want != "" && id != want {
				return fmt.Errorf("the node at this address is %s, not %s", id, want)
			}
			return err
		},
	}
}

// ServerTLS returns the configuration by which a node answers members, and nobody else, in
// the first of these protocols that they speak.
func (c PeerConfig) ServerTLS(protocols ...string) *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS13, NextProtos: protocols, ClientAuth: tls.RequireAnyClientCert,
		SessionTicketsDisabled: true, // nobody keeps them
		GetCertificate:         func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return c.Certificate(), nil },
		VerifyConnection: func(state tls.ConnectionState) error {
			_, err := c.Check(state)
			return err
		},
	}
}

// Check returns the id of the member at the other end of a connection.
func (c PeerConfig) Check(s tls.ConnectionState) (string, error) {
	if len(s.PeerCertificates) == 0 {
		return "", errors.New("the peer presented no certificate")
	}
	leaf := s.PeerCertificates[0]
	_, err := leaf.Verify(x509.VerifyOptions{
		Roots: c.Pool(), CurrentTime: judgedAt(leaf, c.now()),
		KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth, x509.ExtKeyUsageServerAuth},
	})
	if err != nil {
		return "", fmt.Errorf("verify peer certificate: %w", err)
	}
	id, err := IDOf(leaf.PublicKey)
	if err != nil {
		return "", err
	}
	if !c.Member(id) {
		return id, errNoPeer
	}
	return id, nil
}
