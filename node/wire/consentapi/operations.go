// Package consentapi declares the admin operations by which a user signs in at the provider of an OAuth 2
// security definition.
package consentapi

import (
	"net/http"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// Consent is the state of a security definition with the grant authorization_code. It has no token.
type Consent struct {
	Valid   bool        `json:"valid" jsonschema:"a sign-in is stored for the current settings, and the provider has not rejected it"`
	By      string      `json:"by,omitempty" jsonschema:"the Signalbox account that completed the last sign-in"`
	At      time.Time   `json:"at,omitzero" jsonschema:"time of the last sign-in"`
	Problem string      `json:"problem,omitempty" jsonschema:"why a sign-in is required"`
	Cause   *base.Cause `json:"cause,omitempty" jsonschema:"a code for the problem"`
}

// ConsentStart is the body of [StartConsent].
type ConsentStart struct {
	RedirectURI string `json:"redirect_uri" jsonschema:"http://127.0.0.1:PORT or the https address of the web console, followed by /oidc/callback"`
}

// ConsentFinish is the body of [FinishConsent].
type ConsentFinish struct {
	Flow     string `json:"flow" jsonschema:"the value that the start returned"`
	Response string `json:"response" jsonschema:"query string of the provider's redirect"`
}

// ShowConsent is GET /consents/{name}.
var ShowConsent = wire.Op[wire.Name, Consent]{
	ID:      "showConsent",
	Method:  http.MethodGet,
	Path:    "/consents/{name}",
	Role:    odb.Viewer,
	Summary: "Get the state of the sign-in of a security definition with the grant authorization_code.",
}

// StartConsent is POST /consents/{name}/start.
var StartConsent = wire.Op[wire.NameAndBody[ConsentStart], base.OIDCFlow]{
	ID:      "startConsent",
	Method:  http.MethodPost,
	Path:    "/consents/{name}/start",
	Role:    odb.Developer,
	Effect:  wire.ReadOnly,
	Summary: "Start a sign-in at the provider of a security definition: the authorization code flow with PKCE. Returns the address for the browser.",
}

// FinishConsent is POST /consents/{name}/finish.
var FinishConsent = wire.Op[wire.NameAndBody[ConsentFinish], Consent]{
	ID:      "finishConsent",
	Method:  http.MethodPost,
	Path:    "/consents/{name}/finish",
	Role:    odb.Developer,
	Effect:  wire.Mutating,
	Summary: "Finish a sign-in that the caller has started, on any node. The node exchanges the code and stores the tokens for all nodes. A failure leaves the previous sign-in in place.",
}
