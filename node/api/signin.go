package api

import (
	"time"

	"signalbox.internal/odb"
)

// Claim makes the first administrator of a cluster in which no account has a
// password yet.
type Claim struct {
	Code     string `json:"code" jsonschema:"one-time code from the console of the node that receives the request; case, spaces and dashes are ignored"`
	Name     string `json:"name,omitempty" jsonschema:"account name, default admin; the account is created if it does not exist"`
	Password string `json:"password" jsonschema:"at least 10 characters"`
	Session  bool   `json:"session,omitempty" jsonschema:"return a browser session cookie instead of a token"`
}

// Claimed is the first administrator, signed in.
type Claimed struct {
	Account string     `json:"account"`
	Role    odb.Role   `json:"role"`
	Token   string     `json:"token,omitempty" jsonschema:"bearer token for subsequent requests; it is not stored and cannot be shown again"`
	Expires *time.Time `json:"expires,omitempty" jsonschema:"when the token or session expires"`
	CSRF    string     `json:"csrf,omitempty" jsonschema:"for a session, the X-CSRF-Token value to send with every write"`
}

// ClaimCode is a fresh one-time code; those before it are void.
type ClaimCode struct {
	Code    string    `json:"code" jsonschema:"valid for one claim on the node that generated it"`
	Expires time.Time `json:"expires"`
}
