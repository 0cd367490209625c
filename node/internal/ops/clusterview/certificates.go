package clusterview

import (
	"context"
	"crypto/x509"

	"signalbox.internal/cluster"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/peering/peer"
)

// Certificates tells what the authority's and the nodes' certificates say: each node is
// asked for its own.
func (c *Cluster) Certificates(ctx context.Context) api.Certificates {
	ctx, cancel := context.WithTimeout(ctx, peer.Patience)
	defer cancel()
	out := api.Certificates{Authority: describeCertificate(c.cfg.Authority())}
	own := func(ctx context.Context) (api.NodeCertificate, error) { return c.ownCertificates(ctx), nil }
	for _, r := range peer.AskAll(ctx, c.cfg.Nodes, "/certificates", nil, own) {
		cert := r.Answer
		cert.Node = r.Node.Name
		if r.Err != nil {
			cert = api.NodeCertificate{Node: r.Node.Name, Error: r.Err.Error()}
		}
		out.Nodes = append(out.Nodes, cert)
	}
	return out
}

// ownCertificates tells what this node shows at its ports.
func (c *Cluster) ownCertificates(context.Context) api.NodeCertificate {
	out := api.NodeCertificate{Node: c.cfg.Self.Name}
	if control := c.cfg.Control(); control != nil {
		shown := describeCertificate(control.Leaf)
		renews := shown.Until.Add(-cluster.RenewBefore())
		out.Control, out.Renews = &shown, &renews
	}
	for _, served := range c.cfg.Traffic() {
		shown := describeCertificate(served.Leaf)
		shown.Source, shown.Default = served.From, served.Default
		out.Serves = append(out.Serves, shown)
	}
	if len(out.Serves) > 0 {
		out.Traffic = &out.Serves[0]
	}
	return out
}

func describeCertificate(cert *x509.Certificate) api.Certificate {
	out := api.Certificate{
		Subject: cert.Subject.String(), Issuer: cert.Issuer.String(), Serial: cert.SerialNumber.Text(16),
		SHA256: cluster.Fingerprint(cert), From: cert.NotBefore.UTC(), Until: cert.NotAfter.UTC(), Hosts: cert.DNSNames,
	}
	for _, ip := range cert.IPAddresses {
		out.Hosts = append(out.Hosts, ip.String())
	}
	return out
}
