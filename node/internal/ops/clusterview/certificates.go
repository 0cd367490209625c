package clusterview

import (
	"context"
	"crypto/x509"
	"slices"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/platform/certificates"
	"signalbox.internal/node/wire/nodeapi"
)

// Certificates tells what the authority's and the nodes' certificates say: each node is
// asked for its own.
func (c *Cluster) Certificates(ctx context.Context) nodeapi.Certificates {
	ctx, cancel := context.WithTimeout(ctx, peer.Patience)
	defer cancel()
	out := nodeapi.Certificates{Authority: describeCertificate(c.cfg.Authority())}
	own := func(ctx context.Context) (nodeCertificates, error) { return c.ownCertificates(ctx), nil }
	replies := peer.AskAll(ctx, c.cfg.Nodes, "/certificates", nil, own)
	out.Configured = mergeConfigured(replies)
	for _, r := range replies {
		cert := r.Answer.NodeCertificate
		cert.Node = r.Node.Name
		if r.Err != nil {
			cert = nodeapi.NodeCertificate{Node: r.Node.Name, Error: r.Err.Error()}
		}
		out.Nodes = append(out.Nodes, cert)
	}
	return out
}

// nodeCertificates is one node's response.
type nodeCertificates struct {
	nodeapi.NodeCertificate
	Configured []base.ConfiguredCertificate `json:"configured"` // never nil, which the previous release takes for no report
}

// mergeConfigured lists each certificate once, with its nodes unless all have it.
func mergeConfigured(replies []peer.Reply[nodeCertificates]) (all []base.ConfiguredCertificate) {
	reporting := 0
	for _, r := range replies {
		if r.Err != nil {
			continue
		}
		reporting++
		for _, c := range r.Answer.Configured {
			i, known := slices.BinarySearchFunc(all, c, certificates.ByExpiry)
			if !known {
				all = slices.Insert(all, i, c)
			}
			all[i].Nodes = slices.Compact(append(all[i].Nodes, r.Node.Name))
		}
	}
	for i := range all {
		if len(all[i].Nodes) == reporting {
			all[i].Nodes = nil
		}
	}
	return all
}

// ownCertificates tells what this node shows at its ports.
func (c *Cluster) ownCertificates(context.Context) nodeCertificates {
	out := nodeapi.NodeCertificate{Node: c.cfg.Self.Name}
	if control := c.cfg.Control(); control != nil {
		shown := describeCertificate(control.Leaf)
		renews := shown.Until.Add(-cluster.RenewBefore())
		out.Control, out.Renews = &shown, &renews
	}
	for _, served := range c.cfg.Traffic() {
		shown := describeCertificate(served.Leaf)
		shown.Source, shown.Default = served.From, served.Default
		shown.Automatic = served.RenewsAutomatically(time.Now())
		out.Serves = append(out.Serves, shown)
	}
	if len(out.Serves) > 0 {
		out.Traffic = &out.Serves[0]
	}
	return nodeCertificates{out, append([]base.ConfiguredCertificate{}, c.cfg.Configured()...)}
}

func describeCertificate(cert *x509.Certificate) nodeapi.Certificate {
	out := nodeapi.Certificate{
		Subject: cert.Subject.String(), Issuer: cert.Issuer.String(), Serial: cert.SerialNumber.Text(16),
		SHA256: cluster.Fingerprint(cert), From: cert.NotBefore.UTC(), Until: cert.NotAfter.UTC(), Hosts: cert.DNSNames,
	}
	for _, ip := range cert.IPAddresses {
		out.Hosts = append(out.Hosts, ip.String())
	}
	return out
}
