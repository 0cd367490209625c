package node

import (
	"context"
	"crypto/tls"

	"signalbox.internal/cluster"
	"signalbox.internal/lb"
	"signalbox.internal/node/internal/platform/advertise"
	"signalbox.internal/node/internal/platform/certificates"
	"signalbox.internal/node/ports"
	"signalbox.internal/node/upgrade"
)

// openListeners takes the traffic and the control port.
func (n *Node) openListeners(ctx context.Context) error {
	taken, err := n.opts.Upgrade.Listen(ctx, ports.Port{Name: "traffic", Address: n.cfg.Traffic}, ports.Port{
		Name:    "control",
		Address: n.cfg.Control,
	})
	if err != nil {
		return err
	}
	for _, l := range taken {
		n.onClose(ignoreClosed(l.Close))
	}
	n.door = upgrade.NewDoor(taken[0])
	n.traffic, n.control = n.door, taken[1]
	n.openConnections()
	n.certificates, err = certificates.New(certificates.Config{
		Cert:       n.cfg.TrafficTLSCert,
		Key:        n.cfg.TrafficTLSKey,
		Folder:     n.cfg.TrafficTLSFolder,
		Secrets:    n.sealer,
		TicketKeys: n.keyring.Derive,
		Now:        n.clock.Now,
		Log:        n.log,
		Node:       n.cfg.Name,
		ODB:        n.store.Where,
		Challenge:  func(hello *tls.ClientHelloInfo) (*tls.Config, error) { return n.acme.ChallengeConfig(hello) },
	})
	if err != nil {
		return err
	}
	floating, _ := n.cfg.Floating()
	n.reach = advertise.Node{
		Advertise:  n.cfg.Advertise,
		Traffic:    n.traffic.Addr(),
		Control:    n.control.Addr(),
		TrafficTLS: n.certificates.HasFiles(),
		Floating:   floating.Addr(),
	}
	n.certs, err = cluster.NewRenewal(n.authority, n.identity, n.cfg.Name, n.reach.CertificateHosts, n.log)
	return err
}

// openConnections bounds the traffic port and lets the log know what neither port takes.
func (n *Node) openConnections() {
	const remedy = "raise the open file limit (ulimit -n, or LimitNOFILE= in systemd), or add memory to the host"
	n.trafficConns = lb.NewConnections(lb.ConnectionsConfig{
		Name:   "traffic",
		Most:   n.opts.Memory.MostConnections(),
		Remedy: remedy,
		Log:    n.log,
	})
	n.controlConns = lb.NewConnections(lb.ConnectionsConfig{Name: "control", Remedy: remedy, Log: n.log})
}
