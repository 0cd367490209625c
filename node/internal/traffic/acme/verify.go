package acme

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"time"

	"signalbox.internal/node/api/failure"
	"signalbox.internal/node/wire/acmeapi"
)

const (
	// minLifetime rejects certificates whose renewals would be a loop of orders.
	minLifetime = 5 * time.Second
	maxChain    = 10
)

// verify accepts a chain only if it can replace a working certificate. It cannot check the root, which only clients know.
func verify(chain []byte, key string, hosts []string, now time.Time) (certificate, error) {
	pair, err := tls.X509KeyPair(chain, []byte(key))
	if err == nil {
		err = errors.Join(checkLeaf(pair.Leaf, hosts, now), checkChain(pair, now))
	}
	if err != nil {
		return certificate{}, failure.New("the CA returned an unusable certificate: "+err.Error(), cause(acmeapi.CauseBadCertificate))
	}
	return certificate{Chain: encodeChain(pair.Certificate), Key: key, Obtained: now, Until: pair.Leaf.NotAfter}, nil
}

func checkLeaf(leaf *x509.Certificate, hosts []string, now time.Time) error {
	for _, host := range hosts {
		if leaf.VerifyHostname(host) != nil {
			return fmt.Errorf("it does not cover %s", host)
		}
	}
	if leaf.NotBefore.Sub(now) > clockTolerance || leaf.NotAfter.Sub(now) < minLifetime {
		const layout = time.RFC3339
		return fmt.Errorf("it is valid from %s to %s, but the time is %s", leaf.NotBefore.Format(layout), leaf.NotAfter.Format(layout), now.UTC().Format(layout))
	}
	forServers := func(usage x509.ExtKeyUsage) bool {
		return usage == x509.ExtKeyUsageServerAuth || usage == x509.ExtKeyUsageAny
	}
	if len(leaf.ExtKeyUsage) > 0 && !slices.ContainsFunc(leaf.ExtKeyUsage, forServers) {
		return errors.New("it is not for servers")
	}
	return nil
}

func checkChain(pair tls.Certificate, now time.Time) error {
	if len(pair.Certificate) > maxChain {
		return fmt.Errorf("its chain has more than %d certificates", maxChain)
	}
	child := pair.Leaf
	for _, der := range pair.Certificate[1:] {
		issuer, err := x509.ParseCertificate(der)
		if err == nil {
			err = child.CheckSignatureFrom(issuer)
		}
		if err != nil {
			return fmt.Errorf("its chain is invalid: %w", err)
		}
		if child == pair.Leaf && now.After(issuer.NotAfter) { // clients can find other paths to the later ones
			return errors.New("its issuer has expired")
		}
		child = issuer
	}
	return nil
}
