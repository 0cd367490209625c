package app

import (
	"errors"
	"sync"
	"time"

	"signalbox.internal/frontend/api"
)

// notes are what is known of each address of a cluster.
type notes struct {
	now     func() time.Time
	changed func() // told when something but the time of a try changed; quick

	mu  sync.Mutex
	all []api.Address
}

// tried notes what came of a try; a nil error is an answer.
func (n *notes) tried(i int, err error) {
	at := n.now().UTC()
	one := api.Address{State: api.StateUp, At: &at}
	if err != nil {
		one.State, one.Why, one.Cause = api.StateDown, reason(err), causeOf(err)
		if foreign, ok := errors.AsType[*foreignAuthorityError](err); ok {
			one.Authority = foreign.got
		}
	}
	n.mu.Lock()
	was := n.all[i]
	one.URL = was.URL
	n.all[i] = one
	n.mu.Unlock()
	if was.State != one.State || was.Why != one.Why {
		n.changed()
	}
}

// addresses describes every address.
func (f *failover) addresses() []api.Address {
	f.notes.mu.Lock()
	defer f.notes.mu.Unlock()
	out := make([]api.Address, len(f.notes.all))
	copy(out, f.notes.all)
	out[f.last.Load()].InUse = true
	return out
}

// foreign returns the authority that answers in place of the cluster's; empty: none does.
func foreign(addresses []api.Address) string {
	for _, a := range addresses {
		if a.Authority != "" {
			return a.Authority
		}
	}
	return ""
}
