package app

import (
	"slices"
	"strings"
	"sync/atomic"

	"signalbox.internal/frontend/api"
)

// mostPins is how many authorities a cluster may have at a time.
const mostPins = 8

// pins are the fingerprints of the authorities that a cluster is known by: one, and while
// the cluster replaces it the next one, too.
type pins struct {
	trusted atomic.Pointer[[]string] // never empty
	changed func([]string)           // told when the cluster says that others are trusted
}

func newPins(fingerprint string) *pins {
	p := &pins{}
	p.trust([]string{fingerprint})
	return p
}

func (p *pins) all() []string { return *p.trusted.Load() }

func (p *pins) trust(all []string) { p.trusted.Store(&all) }

// heed takes over what a server says of its cluster's authorities; an older one says
// nothing. The server was known by one of the pins, or it would not have been asked.
func (p *pins) heed(header string) {
	if header == "" {
		return
	}
	var next []string
	for one := range strings.SplitSeq(header, ",") {
		fingerprint, err := parseFingerprint(one)
		if err != nil || len(next) == mostPins {
			return
		}
		next = append(next, fingerprint)
	}
	before := p.trusted.Load()
	if slices.Equal(*before, next) || !p.trusted.CompareAndSwap(before, &next) || p.changed == nil {
		return
	}
	p.changed(next)
}

// follow keeps the authorities that the cluster has now: the first one is what it is known
// by from now on. Whoever is signed in stays so.
func (c *conn) follow(way *failover, trusted []string) {
	c.mu.Lock()
	if c.way != way {
		c.mu.Unlock()
		return // it was told where the cluster was before
	}
	c.saved.Fingerprint, c.mem.Authorities = trusted[0], trusted[1:]
	c.remember()
	e := entry{ID: c.id, SaveCluster: c.saved}
	c.mu.Unlock()
	c.log.Info("cluster is replacing its CA", "trusted", trusted)
	if err := c.keepSaved(e); err != nil {
		c.log.Warn("cannot save new cluster CA", "error", err)
	}
	c.tell(api.ChangeList)
}
