package health

import (
	"crypto/x509"
	"fmt"
	"math"
	"strings"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/odb/keypair"
)

// certificate is one that a node presents or trusts.
type certificate struct {
	Kind  string    `json:"kind"` // certificate, node or cluster
	Name  string    `json:"name"`
	Title string    `json:"title"` // starts a sentence
	Hint  string    `json:"hint"`
	From  time.Time `json:"from"`
	Until time.Time `json:"until"`
}

// ownCertificates returns the certificates that a rule reports.
func (m *Monitor) ownCertificates(rules ruleSet) (expiring []certificate) {
	now := m.cfg.Now()
	add := func(kind, name string, leaf *x509.Certificate, title, hint string) {
		c := certificate{Kind: kind, Name: name, Title: title, Hint: hint, From: leaf.NotBefore, Until: leaf.NotAfter}
		if rules.reports(c.observe(now)) {
			expiring = append(expiring, c)
		}
	}
	for _, s := range m.cfg.Traffic.InUse() {
		title := "The certificate for " + keypair.Title(s.Leaf)
		if name, defined := strings.CutPrefix(s.From, "certificate/"); defined {
			add("certificate", name, s.Leaf, title+" ("+name+")", "renew it and update the definition")
		} else {
			add(kindNode, m.cfg.Node, s.Leaf, title+" on node "+m.cfg.Node, "renew it in "+s.From)
		}
	}
	// The node's own certificate is short-lived, so it counts only when its renewal is a day overdue.
	if control := m.cfg.Control(); control != nil && control.Leaf.NotAfter.Sub(now) < cluster.RenewBefore()-day {
		add(kindNode, m.cfg.Node, control.Leaf, "The control port certificate of node "+m.cfg.Node, "the automatic renewal has failed; check the node's log")
	}
	add(kindCluster, m.cfg.Cluster, m.cfg.Authority(), "The cluster's CA certificate", "replace the cluster's keys")
	return expiring
}

func (c certificate) observe(now time.Time) observation {
	verb := "expires"
	if !now.Before(c.Until) {
		verb = "expired"
	}
	o := observe(api.ConditionCertificate, c.Kind, c.Name, fmt.Sprintf("%s %s on %s.", c.Title, verb, c.Until.UTC().Format("2006-01-02 15:04 UTC")))
	o.Value, o.Detail = math.Floor(100*float64(c.Until.Sub(now))/float64(day))/100, c.Hint
	o.crossed = func(days float64) time.Time {
		return instant.Latest(c.From, c.Until.Add(-time.Duration(min(days, 36500)*float64(day))))
	}
	return o
}

// observeCertificates reports, for each object, the certificate that expires first.
func (e *evaluation) observeCertificates() {
	first := map[[2]string]certificate{}
	for _, n := range e.nodes {
		for _, c := range n.Certificates {
			if other, ok := first[[2]string{c.Kind, c.Name}]; !ok || c.Until.Before(other.Until) {
				first[[2]string{c.Kind, c.Name}] = c
			}
		}
	}
	for _, c := range first {
		e.add(c.observe(e.now))
	}
}
