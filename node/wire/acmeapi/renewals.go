// Package acmeapi declares the admin operations for certificates that the cluster orders through ACME.
package acmeapi

import (
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/odb"
)

// The values of [Renewal.State].
const (
	StatePending  = "pending"
	StateOrdering = "ordering"
	StateActive   = "active"
	StateFailed   = "failed"
	StatePaused   = "paused"
	StateDisabled = "disabled"
)

// The values of [Renewal.Step].
const (
	StepConnecting = "connecting"
	StepValidating = "validating"
	StepIssuing    = "issuing"
)

// The causes of failed orders, in addition to those of remote systems. Each comment lists the parameters.
const (
	CauseThrottled       = "acme_throttled"
	CauseHostUnreachable = "acme_host_unreachable" // host, port; the CA cannot connect to it
	CauseHostUnknown     = "acme_host_unknown"     // host
	CauseWrongServer     = "acme_wrong_server"     // host, port
	CauseHostRejected    = "acme_host_rejected"    // by the CA's policy or a CAA record
	CauseNoChallenge     = "acme_no_challenge"     // host
	CauseAccountRejected = "acme_account_rejected"
	CauseBadDirectory    = "acme_bad_directory"
	CauseBadCertificate  = "acme_bad_certificate"
	CauseOrderFailed     = "acme_order_failed"
)

// Renewal is the state of an automatic certificate.
type Renewal struct {
	Name      string   `json:"name" jsonschema:"of the certificate definition"`
	Hosts     []string `json:"hosts" jsonschema:"as defined; the current certificate can have others"`
	Directory string   `json:"directory"`
	State     string   `json:"state" jsonschema:"pending, ordering, active, failed, paused or disabled"`
	Step      string   `json:"step,omitempty" jsonschema:"while ordering: connecting, validating or issuing"`
	Node      string   `json:"node,omitempty" jsonschema:"the node that is ordering"`
	Terms     string   `json:"terms,omitempty" jsonschema:"URL of the CA's terms of service"`

	Certificate *nodeapi.CertificateSummary `json:"certificate,omitempty" jsonschema:"the current one; absent until the first is issued"`
	RenewAt     time.Time                   `json:"renew_at,omitzero" jsonschema:"when the next renewal starts"`

	Problem      *base.Notice `json:"problem,omitempty" jsonschema:"why the last order failed, or why one that is due cannot start"`
	FailingSince time.Time    `json:"failing_since,omitzero"`
	Attempts     int          `json:"attempts,omitempty" jsonschema:"since the last success or change of the settings"`
	RetryAt      time.Time    `json:"retry_at,omitzero" jsonschema:"when the next attempt starts"`
	Throttled    bool         `json:"throttled,omitempty" jsonschema:"the CA has asked for a pause, so no attempt can be requested"`
}

// ListRenewals is GET /certificates/renewals.
var ListRenewals = wire.Op[wire.None, api.List[Renewal]]{
	ID:      "listRenewals",
	Method:  http.MethodGet,
	Path:    "/certificates/renewals",
	Role:    odb.Viewer,
	Summary: "List the automatic certificates with their state, expiry and next renewal.",
}

// RenewCertificateInput is the input of [RenewCertificate].
type RenewCertificateInput struct {
	Name string `path:"name"`
}

// RenewCertificate is POST /certificates/renewals/{name}.
var RenewCertificate = wire.Op[RenewCertificateInput, Renewal]{
	ID:      "renewCertificate",
	Method:  http.MethodPost,
	Path:    "/certificates/renewals/{name}",
	Role:    odb.Operator,
	Effect:  wire.Mutating,
	Status:  http.StatusAccepted,
	Summary: "Order an automatic certificate now. The current certificate stays active until the new one is issued.",
}
