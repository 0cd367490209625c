package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/keyapi"
)

// These constants are documented in package [api].
const (
	ReplacementNone    = api.ReplacementNone
	ReplacementRunning = api.ReplacementRunning
	ReplacementDone    = api.ReplacementDone
)

// These constants are documented in package [api].
const (
	ReplaceTrust   = api.ReplaceTrust
	ReplaceGossip  = api.ReplaceGossip
	ReplaceSecrets = api.ReplaceSecrets
	ReplaceShow    = api.ReplaceShow
	ReplaceDrop    = api.ReplaceDrop
)

// AuthorityHeader equals [api.AuthorityHeader].
const AuthorityHeader = api.AuthorityHeader

// ReplaceKeys is an alias for [api.ReplaceKeys].
type ReplaceKeys = api.ReplaceKeys

// KeyReplacement is an alias for [api.KeyReplacement].
type KeyReplacement = api.KeyReplacement

// WaitingNode is an alias for [api.WaitingNode].
type WaitingNode = api.WaitingNode

// KeyReplacement returns how far the last replacement of the cluster's keys has come.
func (c *Client) KeyReplacement(ctx context.Context) (KeyReplacement, error) {
	return Call(ctx, c, keyapi.GetKeyReplacement, wire.None{})
}

// ReplaceKeys begins to replace the authority and all keys that the nodes share, or goes
// on with a replacement that was begun. It returns at once.
func (c *Client) ReplaceKeys(ctx context.Context, in ReplaceKeys) (KeyReplacement, error) {
	return Call(ctx, c, keyapi.ReplaceKeys, wire.Body[ReplaceKeys]{Body: in})
}
