package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/nodeapi"
)

// Certificates is an alias for [api.Certificates].
type Certificates = api.Certificates

// Certificate is an alias for [api.Certificate].
type Certificate = api.Certificate

// NodeCertificate is an alias for [api.NodeCertificate].
type NodeCertificate = api.NodeCertificate

// Certificates lists the cluster's certificates. Role viewer.
func (c *Client) Certificates(ctx context.Context) (Certificates, error) {
	return Call(ctx, c, nodeapi.ListCertificates, wire.None{})
}
