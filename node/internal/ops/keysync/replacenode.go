package keysync

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/wire/keyapi"
)

const replacePath = "/replace-keys"

// replaceOrder is what a node tells another to do for a replacement: a step, with all that
// it needs, so that one which has missed the steps before does those, too.
type replaceOrder struct {
	Step      string                `json:"step"`
	Authority cluster.AuthorityPair `json:"authority"`
	Ring      []byte                `json:"ring"`
	Key       string                `json:"key"` // of the ring, that seals secrets
}

// Handle has this node answer the others.
func (r *Replacement) Handle(mux *http.ServeMux) {
	mux.HandleFunc("GET "+replacePath, peer.Tell(func(context.Context) []string { return r.cfg.Authority.Trusted() }))
	mux.HandleFunc("POST "+replacePath, peer.Take(r.obey))
}

// obey takes a step on this node and answers which authorities it trusts then.
func (r *Replacement) obey(_ context.Context, o replaceOrder) ([]string, error) {
	cert, err := cluster.ReadCertificate(o.Authority.Cert)
	if err != nil {
		return nil, fmt.Errorf("read CA: %w", err)
	}
	id := cluster.Fingerprint(cert)
	type step struct {
		name string
		do   func() error
	}
	steps := []step{
		{keyapi.ReplaceTrust, func() error {
			if _, err := r.cfg.Ring.Adopt(o.Ring, nil); err != nil {
				return err
			}
			return r.cfg.Authority.Install(o.Authority)
		}},
		{keyapi.ReplaceSecrets, func() error {
			if r.cfg.Ring.Primary() == o.Key {
				return nil
			}
			return r.cfg.Ring.Promote(o.Key)
		}},
		{keyapi.ReplaceShow, func() error {
			if err := r.cfg.Authority.Use(id); err != nil {
				return err
			}
			return r.cfg.Renew()
		}},
		{keyapi.ReplaceDrop, func() error {
			if err := r.cfg.Authority.Keep(id); err != nil {
				return err
			}
			return r.cfg.Ring.Retire(o.Key)
		}},
	}
	last := slices.IndexFunc(steps, func(s step) bool { return s.name == o.Step })
	if last < 0 {
		return nil, fmt.Errorf("unknown step %q", o.Step)
	}
	before := r.cfg.Authority.Trusted()
	for _, s := range steps[:last+1] {
		if err := s.do(); err != nil {
			return nil, err
		}
	}
	trusted := r.cfg.Authority.Trusted()
	if !slices.Equal(trusted, before) {
		r.cfg.Trusts()
	}
	return trusted, nil
}
