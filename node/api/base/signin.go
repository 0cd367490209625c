package base

import (
	"time"

	"signalbox.internal/odb"
)

// OIDCCallback is the path of every redirect URI of an OpenID Connect sign-in.
const OIDCCallback = "/oidc/callback"

// StartOIDC starts a sign-in with OpenID Connect.
type StartOIDC struct {
	Identity    string `json:"identity" jsonschema:"name of the identity provider"`
	RedirectURI string `json:"redirect_uri,omitempty" jsonschema:"http://127.0.0.1:PORT or one of the provider's console_urls, followed by /oidc/callback"`
	Device      bool   `json:"device,omitempty" jsonschema:"use the device flow instead of a redirect"`
	Renewable   bool   `json:"renewable,omitempty" jsonschema:"ask the provider for a refresh token"`
}

// OIDCFlow is a sign-in that waits for the user.
type OIDCFlow struct {
	Flow            string    `json:"flow" jsonschema:"opaque secret that finishes the sign-in, once, on any node"`
	URL             string    `json:"url" jsonschema:"where the user signs in"`
	State           string    `json:"state,omitempty" jsonschema:"the state parameter of the expected redirect"`
	UserCode        string    `json:"user_code,omitempty" jsonschema:"for the device flow, the code that the user enters"`
	IntervalSeconds int       `json:"interval_seconds,omitempty" jsonschema:"for the device flow, the time between attempts to finish"`
	Expires         time.Time `json:"expires"`
}

// IdentityGroup is a group of a user, as the provider spells it.
type IdentityGroup struct {
	Name string   `json:"name"`
	Role odb.Role `json:"role,omitempty" jsonschema:"absent if the group is not mapped"`
}

// IdentityClaim is a claim of an OpenID Connect provider, or an attribute of a directory entry.
type IdentityClaim struct {
	Source string `json:"source" jsonschema:"id_token, user_info or directory"`
	Name   string `json:"name"`
	Value  string `json:"value" jsonschema:"JSON, unless the value is text"`
}

// Enrollment is a proposed second factor. It takes effect when its ticket is returned with a valid code.
type Enrollment struct {
	Ticket        string   `json:"ticket" jsonschema:"identifies the enrollment; valid for 15 minutes on any node"`
	Key           string   `json:"key" jsonschema:"Base32 TOTP key (SHA-1, 6 digits, 30 seconds); it cannot be shown again"`
	URI           string   `json:"uri" jsonschema:"otpauth URI with the key"`
	QR            []string `json:"qr" jsonschema:"QR code of the URI without a margin, one string per row; 1 is a dark module and 0 a light one"`
	RecoveryCodes []string `json:"recovery_codes" jsonschema:"each can replace a code once; they cannot be shown again"`
}
