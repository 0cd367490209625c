package certificates

import (
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/odb"
	"signalbox.internal/odb/keypair"
	"signalbox.internal/odb/message"
)

var (
	expiresSoon = message.Template{Code: "status_certificate_expires", Text: "the certificate for {host} ({source}) expires on {at}; renew it at its source"}
	hasExpired  = message.Template{Code: "status_certificate_expired", Text: "the certificate for {host} ({source}) expired on {at}; renew it at its source"}
)

// soon is how long before its end a certificate is warned of.
const soon = 30 * 24 * time.Hour

// Problems tells of files that are not in force, and of certificates that have ended.
func (m *Manager) Problems() []odb.Problem {
	m.mu.Lock()
	var all []odb.Problem
	for _, d := range m.defined {
		if d.fault != d.told && d.fault != "" {
			all = append(all, d.problem())
		}
	}
	m.mu.Unlock()
	if text := m.FileProblem(); text != "" {
		all = append(all, odb.Problem{Reason: "traffic port certificates: " + text})
	}
	for _, n := range m.ending(func(left time.Duration) bool { return left <= 0 }) {
		all = append(all, odb.Problem{Reason: n.Text, Code: base.ConditionCertificate})
	}
	return all
}

// FileProblem returns why certificate files in the node's settings are unusable, or an empty string.
func (m *Manager) FileProblem() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	faults := []string{m.fault}
	for _, p := range m.places {
		faults = append(faults, p.fault)
	}
	if m.HasFiles() && len(m.Served()) == 0 {
		return joined(append(faults, m.cfg.Folder+" has no certificate left, so every connection fails"))
	}
	if text := joined(faults); text != "" {
		return text + "; the previous certificates remain active"
	}
	return ""
}

// Warnings tells of certificates that end soon.
func (m *Manager) Warnings() message.List {
	return m.ending(func(left time.Duration) bool { return left > 0 && left < soon })
}

// ending tells of the certificates with so much time left, but for those that a younger
// one replaces.
func (m *Manager) ending(so func(left time.Duration) bool) (all message.List) {
	now, t := m.cfg.Now(), m.inForce.Load()
	for _, one := range t.all {
		if !so(one.Leaf.NotAfter.Sub(now)) || t.replaced(one) || one.RenewsAutomatically(now) {
			continue
		}
		sentence := expiresSoon
		if !now.Before(one.Leaf.NotAfter) {
			sentence = hasExpired
		}
		end := one.Leaf.NotAfter.UTC()
		n := sentence.New("host", keypair.Title(one.Leaf), "source", one.From, "at", end.Format("2 January 2006, 15:04 UTC"))
		n.Cause = n.Cause.With("at", end.Format(time.RFC3339))
		all.Add(n)
	}
	return all
}

// replaced says whether clients get another certificate for each host of one.
func (t *table) replaced(one Served) bool {
	return !slices.ContainsFunc(keypair.Names(one.Leaf), func(host string) bool {
		return !slices.ContainsFunc(t.byHost[host], func(other *Served) bool {
			return other.Leaf.NotAfter.After(one.Leaf.NotAfter) && other.Leaf.PublicKeyAlgorithm == one.Leaf.PublicKeyAlgorithm
		})
	})
}

// joined makes one sentence of those that are not empty.
func joined(texts []string) string {
	return strings.Join(slices.DeleteFunc(texts, func(s string) bool { return s == "" }), "; ")
}
