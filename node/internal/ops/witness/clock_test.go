package witness

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"testing"
	"time"

	"signalbox.internal/odb"
)

// leaderAt is an ODB whose leader has a given time, or that has no leader if the time is zero.
type leaderAt struct {
	odb.Store
	now time.Time
}

func (l leaderAt) ListMembers(context.Context) ([]odb.Member, error) {
	if l.now.IsZero() {
		return nil, errors.New("no leader")
	}
	return nil, nil
}

func (l leaderAt) ReadLease(context.Context, string) (odb.Lease, error) {
	return odb.Lease{Expires: l.now.Add(time.Minute), Left: time.Minute}, nil
}

func TestWitnessWithAWrongClock(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	for name, years := range map[string]int{"host ahead": -10, "host behind": 10} {
		t.Run(name, func(t *testing.T) {
			now := time.Now().AddDate(years, 0, 0)
			template := &x509.Certificate{NotBefore: now.Add(-day), NotAfter: now.Add(30 * day)}
			key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
			der, createErr := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
			leaf, err := x509.ParseCertificate(der)
			if err != nil {
				t.Fatal(createErr, err)
			}
			w := &Witness{cert: &tls.Certificate{Leaf: leaf}, pool: x509.NewCertPool()}
			w.pool.AddCert(leaf)
			checkAt := func(leader time.Time) error {
				w.store = leaderAt{now: leader}
				_ = w.look(t.Context())
				_, err := w.trust(func(string) bool { return true }).Check(tls.ConnectionState{PeerCertificates: []*x509.Certificate{leaf}})
				return err
			}
			if err := checkAt(now); err != nil || w.left().Round(day) != 30*day {
				t.Errorf("with a leader: %v; its certificate expires in %s, want 30 days", err, w.left())
			}
			if checkAt(now.Add(31*day)) == nil {
				t.Error("it accepts a certificate that has expired by the cluster's clock")
			}
			if err := checkAt(time.Time{}); err != nil {
				t.Errorf("without a leader: %v", err)
			}
		})
	}
}
