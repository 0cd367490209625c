package consequence

import (
	"bytes"
	"context"
	"crypto/x509"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/keypair"
	"signalbox.internal/odb/message"
)

var (
	expiredReplacement = message.Template{
		Code: "certificate_replacement_expired",
		Text: "the new certificate for {host} expired on {at}, so it cannot replace a valid one; upload a current certificate",
	}
	certificateExpired = message.Template{
		Code: "change_certificate_expired",
		Text: "The certificate for {host} in {kind}/{name} expired on {at}, so connections that need it fail.",
	}
	certificateEarly = message.Template{
		Code: "change_certificate_not_yet_valid",
		Text: "The certificate for {host} in {kind}/{name} is valid only from {at}. Until then, connections that need it fail.",
	}
	hostsLoseCertificate = message.Template{
		Code: "change_hosts_lose_certificate",
		Text: "These hosts then have no certificate, so HTTPS fails for their callers: {names}.",
	}
	hostsUnknown = message.Template{
		Code: "change_hosts_unknown",
		Text: "Which hosts lose HTTPS with the certificate {name} is unknown, because it is in a file on the nodes, and not every node reports it.",
	}
	hostsShared = message.Template{
		Code: "change_hosts_shared",
		Text: "The certificates {name} and {other} then both serve {names}. Callers get the newer one, and the other still expires. To renew {other}, replace it instead.",
	}
	plainHTTPEnds = message.Template{
		Code: "change_plain_http_ends",
		Text: "Callers that use plain HTTP are then rejected. They must use HTTPS for every channel.",
	}
	plainHTTPStarts = message.Template{
		Code: "change_plain_http_starts",
		Text: "The channels then also accept plain HTTP, with which others on the network can read passwords and data.",
	}
)

// clockSkew is how far the clock of a CA may be ahead.
const clockSkew = 5 * time.Minute

// certificateFields are the fields of all kinds that have a certificate which is presented or trusted.
var certificateFields = []string{"certificate", "tls.cert", "opcua.certificate", "traces.cert", "authority", "tcp.client_ca", "tls.ca"}

// leafAt returns the certificate in a field that lasts longest, without those that have issued another. It is nil if there is none.
func leafAt(v version, path string) (leaf *x509.Certificate) {
	found, _ := keypair.Read([]byte(v.at(path).String())) //nolint:errcheck // unreadable text has no certificates
	for _, c := range found.Certificates {
		isIssuer := slices.ContainsFunc(found.Certificates, func(other *x509.Certificate) bool {
			return bytes.Equal(other.RawIssuer, c.RawSubject) && !bytes.Equal(other.RawSubject, c.RawSubject)
		})
		if !isIssuer && (leaf == nil || c.NotAfter.After(leaf.NotAfter)) {
			leaf = c
		}
	}
	return leaf
}

// newCertificates returns the certificates that an edit puts into use, by field. ACME replaces an uploaded one.
func newCertificates(e edit) map[string]*x509.Certificate {
	found := map[string]*x509.Certificate{}
	if !e.after.isActive() || len(e.after.list("acme.hosts")) > 0 {
		return found
	}
	for _, path := range certificateFields {
		if !e.after.at(path).Exists() || e.before.isActive() && !e.differs(path) {
			continue
		}
		if leaf := leafAt(e.after, path); leaf != nil {
			found[path] = leaf
		}
	}
	return found
}

// Check rejects changes that cannot work: an expired certificate in the place of a valid one. It is not for reverts and
// rollbacks, which an operator may need nevertheless.
func (k Reviewer) Check(before *odb.Snapshot, changes []odb.Change) error {
	var faults odb.Faults
	now := k.Now()
	changes = slices.DeleteFunc(slices.Clone(changes), func(c odb.Change) bool { return c.Op == odb.Create }) // they replace nothing
	for i, e := range newConfiguration(before, changes).edits {
		for path, leaf := range newCertificates(e) {
			if now.Before(leaf.NotAfter) || !e.before.isActive() {
				continue
			}
			if former := leafAt(e.before, path); former == nil || now.After(former.NotAfter) {
				continue
			}
			pointer := "/" + strings.ReplaceAll(path, ".", "/")
			if i >= len(changes) { // only a variable is changed
				pointer = ""
			}
			faults.Report(pointer, expiredReplacement.New("host", keypair.Title(leaf), "at", timeText(leaf.NotAfter)))
		}
	}
	return faults.Err("check certificates", "")
}

func timeText(t time.Time) string { return t.UTC().Format(time.RFC3339) }

func (r *review) reviewCertificates(ctx context.Context) {
	for _, e := range r.edits {
		r.reviewValidity(e)
	}
	if !r.changes(kindCertificate) && !r.changes(kindBalancer) {
		return
	}
	before, after := r.active(kindCertificate)
	balancer := r.withDefaults(edit{kind: kindBalancer})
	wasOnly := len(before) > 0 && balancer.before.at("https_only").Bool()
	isOnly := len(after) > 0 && balancer.after.at("https_only").Bool()
	if !wasOnly && isOnly {
		r.state(plainHTTPEnds)
	} else if wasOnly && !isOnly {
		r.state(plainHTTPStarts)
	}
	for _, e := range r.edits {
		if e.kind == kindCertificate {
			r.reviewLostHosts(ctx, e, after)
			r.reviewSharedHosts(e, after)
		}
	}
}

func (r *review) reviewValidity(e edit) {
	found := newCertificates(e)
	for _, path := range certificateFields {
		if leaf := found[path]; leaf != nil {
			r.stateIf(r.now.After(leaf.NotAfter), e, certificateExpired, "host", keypair.Title(leaf), "at", timeText(leaf.NotAfter))
			r.stateIf(r.now.Add(clockSkew).Before(leaf.NotBefore), e, certificateEarly, "host", keypair.Title(leaf), "at", timeText(leaf.NotBefore))
		}
	}
}

// upload describes a certificate definition. It is empty if only the nodes have the certificate.
type upload struct {
	hosts []string                // shared, so read only
	key   x509.PublicKeyAlgorithm // unknown for ACME
}

// uploadOf reads each certificate once, because each is compared with all others.
func (r *review) uploadOf(v version) upload {
	u, known := r.uploads[v.spec]
	if known {
		return u
	}
	u.hosts = v.list("acme.hosts")
	if leaf := leafAt(v, "certificate"); leaf != nil && len(u.hosts) == 0 {
		u = upload{keypair.Names(leaf), leaf.PublicKeyAlgorithm}
	}
	if r.uploads == nil {
		r.uploads = map[odb.Spec]upload{}
	}
	r.uploads[v.spec] = u
	return u
}

// covers reports whether a certificate for some hosts is valid for another host.
func covers(hosts []string, host string) bool {
	_, parent, _ := strings.Cut(host, ".")
	return slices.Contains(hosts, host) || slices.Contains(hosts, "*."+parent)
}

func (r *review) reviewLostHosts(ctx context.Context, e edit, remaining []version) {
	replacesFile := func() bool { return !e.before.at("certificate").Exists() && r.replacesSecret(e, "/key") }
	if !e.before.isActive() || !e.stops() && !e.differs("certificate", "acme.hosts") && !replacesFile() {
		return
	}
	lost := slices.Clone(r.uploadOf(e.before).hosts)
	if len(lost) == 0 {
		lost = r.servedHosts(ctx, func(source string) bool { return source == e.before.Key() })
		r.stateIf(len(lost) == 0, e, hostsUnknown)
	}
	for _, v := range remaining {
		hosts := r.uploadOf(v).hosts
		lost = slices.DeleteFunc(lost, func(host string) bool { return covers(hosts, host) })
	}
	if len(lost) == 0 {
		return
	}
	inFiles := r.servedHosts(ctx, func(source string) bool {
		_, changed := r.edited[source]
		return !changed
	})
	r.stateEach(slices.DeleteFunc(lost, func(host string) bool { return covers(inFiles, host) }), e, hostsLoseCertificate)
}

// servedCertificates asks the nodes once.
func (r *review) servedCertificates(ctx context.Context) *nodeapi.Certificates {
	if r.served == nil {
		r.served = new(r.Certificates(ctx))
	}
	return r.served
}

// servedHosts returns the hosts that every node is known to serve with a certificate from one of the selected sources.
func (r *review) servedHosts(ctx context.Context, selects func(source string) bool) (common []string) {
	for i, node := range r.servedCertificates(ctx).Nodes {
		var own []string
		for _, c := range node.Serves {
			if selects(c.Source) {
				own = append(own, c.Hosts...)
			}
		}
		if i == 0 {
			common = own
		}
		common = without(common, without(common, own))
	}
	return common
}

// reviewSharedHosts finds a second certificate for a host. One with another type of key serves other clients.
func (r *review) reviewSharedHosts(e edit, all []version) {
	if !e.after.isActive() {
		return
	}
	own := r.uploadOf(e.after)
	added := own.hosts
	if e.before.isActive() {
		added = without(added, r.uploadOf(e.before).hosts)
	}
	for _, other := range all {
		u := r.uploadOf(other)
		sameKeyType := own.key == u.key || own.key == x509.UnknownPublicKeyAlgorithm || u.key == x509.UnknownPublicKeyAlgorithm
		if other.Name != e.name && sameKeyType {
			r.stateEach(without(added, without(added, u.hosts)), e, hostsShared, "other", other.Name)
		}
	}
}
