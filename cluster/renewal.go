package cluster

import (
	"context"
	"crypto/tls"
	"log/slog"
	"sync/atomic"
	"time"
)

// renewalLook is how often it is looked whether a certificate has to be renewed.
const renewalLook = time.Hour

// Renewal hands out a node's certificate and renews it before it ends. Any number of
// goroutines may use it.
type Renewal struct {
	authority *Authority
	identity  *Identity
	name      string
	hosts     func() []string
	log       *slog.Logger
	current   atomic.Pointer[tls.Certificate]
}

// NewRenewal issues the certificate of a node that is reached by hosts.
func NewRenewal(a *Authority, id *Identity, name string, hosts func() []string, log *slog.Logger) (*Renewal, error) {
	r := &Renewal{authority: a, identity: id, name: name, hosts: hosts, log: log}
	return r, r.Renew()
}

// Get returns the certificate as it is now. One that is not good any more since the clock
// leapt is replaced first.
func (r *Renewal) Get() *tls.Certificate {
	if !lasts(r.current.Load().Leaf, r.authority.Now(), 0) {
		if err := r.Renew(); err != nil {
			r.log.Warn("cannot renew certificate", "error", err)
		}
	}
	return r.current.Load()
}

// Renew issues a new certificate when the present one ends soon, lacks an address or is
// not of the authority that issues now.
func (r *Renewal) Renew() error {
	cert, err := r.authority.NodeCertificate(r.identity, r.name, r.hosts())
	if err == nil {
		r.current.Store(&cert)
	}
	return err
}

// Run renews until ctx ends.
func (r *Renewal) Run(ctx context.Context) error {
	tick := time.NewTicker(renewalLook)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
			if err := r.Renew(); err != nil {
				r.log.WarnContext(ctx, "cannot renew certificate", "error", err)
			}
		}
	}
}
