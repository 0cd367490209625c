package client

import (
	"context"
	"encoding/base64"
	"io"
	"net/http"

	"signalbox.internal/node/api"
)

// ClusterUpgrade is an alias for [api.ClusterUpgrade].
type ClusterUpgrade = api.ClusterUpgrade

// UpgradeStep is an alias for [api.UpgradeStep].
type UpgradeStep = api.UpgradeStep

// UpgradeMember is an alias for [api.UpgradeMember].
type UpgradeMember = api.UpgradeMember

// UpgradeBinary is an alias for [api.UpgradeBinary].
type UpgradeBinary = api.UpgradeBinary

// BeginClusterUpgrade is an alias for [api.BeginClusterUpgrade].
type BeginClusterUpgrade = api.BeginClusterUpgrade

// These constants are documented in package [api].
const (
	MaxBinary       = api.MaxBinary
	SignatureHeader = api.SignatureHeader
)

// UpgradeMembers lists the nodes and witnesses with their versions and platforms.
func (c *Client) UpgradeMembers(ctx context.Context) ([]UpgradeMember, error) {
	var list api.List[UpgradeMember]
	err := c.get(ctx, path("upgrade", "cluster", "members"), nil, &list)
	return list.Items, err
}

// UploadBinary streams a binary to a node, which verifies and stores it. signature is the content
// of its .minisig file. Role admin.
func (c *Client) UploadBinary(ctx context.Context, binary io.Reader, signature []byte) (UpgradeBinary, error) {
	var out UpgradeBinary
	header := http.Header{api.SignatureHeader: {base64.StdEncoding.EncodeToString(signature)}}
	err := c.call(ctx, request{method: http.MethodPost, path: path("upgrade", "cluster", "binaries"), header: header, file: binary}, &out)
	return out, err
}

// BeginClusterUpgrade starts a rolling upgrade to uploaded binaries and returns immediately. Role
// admin.
func (c *Client) BeginClusterUpgrade(ctx context.Context, in BeginClusterUpgrade) (ClusterUpgrade, error) {
	var u ClusterUpgrade
	err := c.post(ctx, path("upgrade", "cluster"), in, &u)
	return u, err
}

// ClusterUpgrade returns the progress of the latest cluster upgrade.
func (c *Client) ClusterUpgrade(ctx context.Context) (ClusterUpgrade, error) {
	var u ClusterUpgrade
	err := c.get(ctx, path("upgrade", "cluster"), nil, &u)
	return u, err
}

// AbortClusterUpgrade starts the rollback of the upgrade in progress and returns immediately. Role
// admin.
func (c *Client) AbortClusterUpgrade(ctx context.Context) (ClusterUpgrade, error) {
	var u ClusterUpgrade
	err := c.post(ctx, path("upgrade", "cluster", "abort"), nil, &u)
	return u, err
}
