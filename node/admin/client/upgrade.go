package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/upgradeapi"
)

// These constants are documented in package [api].
const (
	UpgradeNone      = api.UpgradeNone
	UpgradeLeaving   = api.UpgradeLeaving
	UpgradeSwitching = api.UpgradeSwitching
	UpgradeMigrating = api.UpgradeMigrating
	UpgradeDone      = api.UpgradeDone
	UpgradeFailed    = api.UpgradeFailed
)

// Upgrade is an alias for [api.Upgrade].
type Upgrade = api.Upgrade

// ProgramToCome is an alias for [api.ProgramToCome].
type ProgramToCome = api.ProgramToCome

// BeginUpgrade is an alias for [api.BeginUpgrade].
type BeginUpgrade = api.BeginUpgrade

// BeginUpgrade has a node hand its ports to another program on its box. Only the token of
// that box may. It answers when the program was looked at; what then happens, Upgrade tells.
func (c *Client) BeginUpgrade(ctx context.Context, in BeginUpgrade) (Upgrade, error) {
	return Call(ctx, c, upgradeapi.BeginUpgrade, wire.Body[BeginUpgrade]{Body: in})
}

// Upgrade returns how far the last change of the node's program has come. While the node
// switches, the question waits until one of the two programs answers.
func (c *Client) Upgrade(ctx context.Context) (Upgrade, error) {
	return Call(ctx, c, upgradeapi.GetUpgrade, wire.None{})
}
