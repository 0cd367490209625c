package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/alertapi"
)

// These constants are documented in package [api].
const (
	HealthOK       = api.HealthOK
	HealthWarning  = api.HealthWarning
	HealthCritical = api.HealthCritical
)

// ClusterHealth is an alias for [api.ClusterHealth].
type ClusterHealth = api.ClusterHealth

// HealthGap is an alias for [api.HealthGap].
type HealthGap = api.HealthGap

// Finding is an alias for [api.Finding].
type Finding = api.Finding

// AlertRule is an alias for [api.AlertRule].
type AlertRule = api.AlertRule

// NodeResources is an alias for [api.NodeResources].
type NodeResources = api.NodeResources

// AlertRules returns the effective alert rules, including built-in and disabled ones.
func (c *Client) AlertRules(ctx context.Context) ([]AlertRule, error) {
	rules, err := Call(ctx, c, alertapi.ListAlertRules, wire.None{})
	return rules.Items, err
}
