package connectionapi

import (
	"encoding/json"
	"time"

	"signalbox.internal/node/api/base"
)

// TestConnection asks for a test of an outgoing connection that need not be saved.
type TestConnection struct {
	Name string          `json:"name,omitempty" jsonschema:"name under which the spec would be saved; required to use the stored secrets of that connection"`
	Spec json.RawMessage `json:"spec"`
}

// Verification is the result of checking how a database handles values and transactions.
type Verification struct {
	Name   string              `json:"name"`
	OK     bool                `json:"ok" jsonschema:"every check passed"`
	Node   string              `json:"node" jsonschema:"the node that ran the checks"`
	TookMS float64             `json:"took_ms"`
	Checks []VerificationCheck `json:"checks" jsonschema:"in order; they end early if the connection or the temporary table is unusable"`
}

// VerificationCheck is one check of a [Verification].
type VerificationCheck struct {
	Name  string `json:"name" jsonschema:"a stable identifier, such as decimal, time_zone or rollback"`
	OK    bool   `json:"ok"`
	Error string `json:"error,omitempty"`

	Cause *base.Cause `json:"cause,omitempty" jsonschema:"a code for the error, if it is of a known type"`
}

// ConnectionTest is the result of testing a connection on one node.
type ConnectionTest struct {
	OK     bool    `json:"ok"`
	Node   string  `json:"node" jsonschema:"the node that ran the test"`
	TookMS float64 `json:"took_ms"`
	Step   string  `json:"step,omitempty" jsonschema:"the step that failed: settings, DNS, TCP, TLS, login, permission or ping"`
	Error  string  `json:"error,omitempty"`
	Note   string  `json:"note,omitempty" jsonschema:"what the test did not verify"`

	Cause *base.Cause `json:"cause,omitempty" jsonschema:"a code for the error, if it is of a known type"`
}

// Connection is the health of an outgoing connection.
type Connection struct {
	Name    string    `json:"name"`
	Type    string    `json:"type"`
	Enabled bool      `json:"enabled"`
	State   string    `json:"state" jsonschema:"up, down or unknown"`
	Since   time.Time `json:"since"`
	Error   string    `json:"error,omitempty" jsonschema:"the last error; it remains after the connection recovers"`
	ErrorAt time.Time `json:"error_at,omitzero" jsonschema:"when the last error occurred"`
	DownOn  []string  `json:"down_on,omitempty" jsonschema:"in cluster-wide results, names of the nodes on which the connection is down"`

	ThrottledUntil time.Time `json:"throttled_until,omitzero" jsonschema:"set while requests are held after a 429 response"`

	Cause *base.Cause `json:"cause,omitempty" jsonschema:"a code for the error, if it is of a known type"`
}

// Ping is the answer of the far side of a connection, or the lack of one.
type Ping struct {
	Name   string  `json:"name"`
	OK     bool    `json:"ok"`
	State  string  `json:"state" jsonschema:"up, down or unknown, after the ping"`
	TookMS float64 `json:"took_ms"`
	Error  string  `json:"error,omitempty"`

	Cause *base.Cause `json:"cause,omitempty" jsonschema:"a code for the error, if it is of a known type"`
}
