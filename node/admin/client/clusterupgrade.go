package client

import (
	"context"
	"encoding/base64"
	"io"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/upgradeapi"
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
	return items(Call(ctx, c, upgradeapi.ListUpgradeMembers, wire.None{}))
}

// UploadBinary streams a binary to a node, which verifies and stores it. signature is the content
// of its .minisig file. Role admin.
func (c *Client) UploadBinary(ctx context.Context, binary io.Reader, signature []byte) (UpgradeBinary, error) {
	return Call(ctx, c, upgradeapi.UploadBinary, upgradeapi.UploadBinaryInput{Signature: base64.StdEncoding.EncodeToString(signature), Body: binary})
}

// BeginClusterUpgrade starts a rolling upgrade to uploaded binaries and returns immediately. Role
// admin.
func (c *Client) BeginClusterUpgrade(ctx context.Context, in BeginClusterUpgrade) (ClusterUpgrade, error) {
	return Call(ctx, c, upgradeapi.BeginClusterUpgrade, wire.Body[BeginClusterUpgrade]{Body: in})
}

// ClusterUpgrade returns the progress of the latest cluster upgrade.
func (c *Client) ClusterUpgrade(ctx context.Context) (ClusterUpgrade, error) {
	return Call(ctx, c, upgradeapi.GetClusterUpgrade, wire.None{})
}

// AbortClusterUpgrade starts the rollback of the upgrade in progress and returns immediately. Role
// admin.
func (c *Client) AbortClusterUpgrade(ctx context.Context) (ClusterUpgrade, error) {
	return Call(ctx, c, upgradeapi.AbortClusterUpgrade, wire.None{})
}
