package health

import (
	"bytes"
	"cmp"
	"crypto/x509"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/platform/certificates"
	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/odb/keypair"
)

// Certificates is the part of [certificates.Manager] that health reads.
type Certificates interface {
	InUse() []certificates.Served
	Configured() []base.ConfiguredCertificate
	FileProblem() string
}

const kindCertificate = "certificate"

// certificate is one that a node presents or trusts.
type certificate struct {
	Kind  string    `json:"kind"` // of a definition, or node or cluster
	Name  string    `json:"name"`
	Title string    `json:"title"` // starts a sentence
	Hint  string    `json:"hint"`
	From  time.Time `json:"from"`
	Until time.Time `json:"until"`

	Served bool `json:"served,omitempty"` // the traffic port presents it
}

// ownCertificates returns the certificates that a rule reports.
func (m *Monitor) ownCertificates(rules ruleSet) (expiring []certificate) {
	now := m.cfg.Now()
	served := m.cfg.Traffic.InUse()
	add := func(kind, name string, leaf *x509.Certificate, title, hint string) {
		c := certificate{Kind: kind, Name: name, Title: title, Hint: hint, From: leaf.NotBefore, Until: leaf.NotAfter}
		c.Served = slices.ContainsFunc(served, func(s certificates.Served) bool { return s.Leaf == leaf })
		if rules.reports(c.observe(now)) {
			expiring = append(expiring, c)
		}
	}
	for _, s := range served {
		if s.RenewsAutomatically(now) {
			continue
		}
		title := "The certificate for " + keypair.Title(s.Leaf)
		if name, defined := strings.CutPrefix(s.From, "certificate/"); defined {
			add(kindCertificate, name, s.Leaf, title+" ("+name+")", "renew it and update the definition")
		} else {
			add(kindNode, m.cfg.Node, s.Leaf, title+" on node "+m.cfg.Node, "renew it in "+s.From)
		}
	}
	// The node's own certificate is short-lived, so it counts only when its renewal is a day overdue.
	if control := m.cfg.Control(); control != nil && control.Leaf.NotAfter.Sub(now) < cluster.RenewBefore()-day {
		add(kindNode, m.cfg.Node, control.Leaf, "The control port certificate of node "+m.cfg.Node, "the automatic renewal has failed; check the node's log")
	}
	add(kindCluster, m.cfg.Cluster, m.cfg.Authority(), "The cluster's CA certificate", "replace the cluster's keys")
	for _, found := range m.cfg.Traffic.Configured() {
		if c := configured(found); found.Unused == "" && !c.Until.IsZero() && rules.reports(c.observe(now)) {
			expiring = append(expiring, c)
		}
	}
	return expiring
}

func configured(c base.ConfiguredCertificate) certificate {
	noun := "certificate"
	if c.Type == "pgp" {
		noun = "PGP key"
	}
	return certificate{
		Kind: c.Kind, Name: c.Name, From: c.From, Until: c.Until, Hint: "renew it, or remove it if it is no longer needed",
		Title: fmt.Sprintf("The %s %.100q in %s of %s/%s", noun, cmp.Or(c.Subject, c.Serial), c.Field, c.Kind, c.Name),
	}
}

func (c certificate) observe(now time.Time) observation {
	verb := "expires"
	if !now.Before(c.Until) {
		verb = "expired"
	}
	o := observe(healthapi.ConditionCertificate, c.Kind, c.Name, fmt.Sprintf("%s %s on %s.", c.Title, verb, c.Until.UTC().Format("2006-01-02 15:04 UTC")))
	o.Value, o.Detail = math.Floor(100*float64(c.Until.Sub(now))/float64(day))/100, c.Hint
	o.crossed = func(days float64) time.Time {
		return instant.Latest(c.From, c.Until.Add(-time.Duration(min(days, 36500)*float64(day))))
	}
	return o
}

// observeCertificates reports, for each object, the certificate that expires first. The detail names
// the others.
func (e *evaluation) observeCertificates() {
	byObject := map[[2]string][]certificate{}
	for _, n := range e.nodes {
		for _, c := range n.Certificates {
			key := [2]string{c.Kind, c.Name}
			byObject[key] = append(byObject[key], c)
		}
	}
	for _, all := range byObject {
		slices.SortStableFunc(all, func(a, b certificate) int { return a.Until.Compare(b.Until) })
		var messages []string
		for _, c := range all {
			messages = appendNew(messages, c.observe(e.now).Message)
		}
		o := all[0].observe(e.now)
		if len(messages) > 1 {
			o.Detail += ". " + strings.Join(messages[1:], " ")
		}
		isServedExpired := func(c certificate) bool { return c.Served && !e.now.Before(c.Until) }
		o.critical = slices.ContainsFunc(all, isServedExpired) && certificates.HTTPSOnly(e.snap)
		e.add(o)
	}
	e.skipUnusableCertificates()
}

// skipUnusableCertificates leaves the expiry of inactive definitions with certificates unchecked. Otherwise,
// saving a successor that cannot be used would resolve the alert about its predecessor.
func (e *evaluation) skipUnusableCertificates() {
	skipped := map[string]bool{}
	for _, n := range e.nodes {
		for _, p := range n.Problems {
			def, _ := e.snap.Get(p.Kind, p.Name)
			hasCertificate := p.Kind == kindCertificate || bytes.Contains(def.Spec, []byte("BEGIN CERTIFICATE"))
			object := p.Kind + "/" + p.Name
			if p.Condition == healthapi.ConditionInactive && hasCertificate && !skipped[object] && !e.holds(healthapi.ConditionCertificate, p.Kind, p.Name) {
				skipped[object] = true
				e.skipObject(object, object+" is not active", healthapi.ConditionCertificate)
			}
		}
	}
}

// endangersHTTPS reports whether a problem makes a certificate of the traffic port unusable while clients
// cannot use plain HTTP. That includes a node that serves the previous certificate until it restarts.
func (e *evaluation) endangersHTTPS(p problem) bool {
	inFiles := func(n nodeReport) bool { return n.UnusableFiles && p.Kind == kindNode && p.Name == n.Name }
	return (p.Kind == kindCertificate || slices.ContainsFunc(e.nodes, inFiles)) && certificates.HTTPSOnly(e.snap)
}
