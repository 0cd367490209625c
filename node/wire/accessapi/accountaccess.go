package accessapi

import (
	"signalbox.internal/odb"
)

// The values of [Token.Kind].
const (
	TokenAccess    = "access"    // created for an API client
	TokenSignIn    = "sign_in"   // from signalbox login
	TokenRenewable = "renewable" // the desktop app's sign-in
	TokenSession   = "session"   // a browser session
	TokenOutage    = "outage"    // issued by one node while the ODB was unavailable
	TokenJoin      = "join"      // admits a node or a witness
)

// AccountAccess lists the unexpired credentials that an account holds or has created.
type AccountAccess struct {
	Held    []Token `json:"held" jsonschema:"the account's sessions, sign-ins, access tokens and join tokens"`
	Created []Token `json:"created" jsonschema:"tokens that it created for other accounts, and the tokens and join tokens derived from them"`

	Accounts []ProvisionedAccount `json:"accounts,omitempty" jsonschema:"accounts that it created or whose password it set; a sign-out does not change them"`
}

// ProvisionedAccount is an account whose password another account's user may know.
type ProvisionedAccount struct {
	Name        string   `json:"name"`
	Role        odb.Role `json:"role"`
	Disabled    bool     `json:"disabled,omitempty"`
	Created     bool     `json:"created,omitempty" jsonschema:"that user created it"`
	PasswordSet bool     `json:"password_set,omitempty" jsonschema:"that user set its password after its creation"`
}

// SignOutAccount revokes everything that an account holds.
type SignOutAccount struct {
	Created bool `json:"created,omitempty" jsonschema:"also revoke the tokens that it created for other accounts, and those derived from them"`
	Disable bool `json:"disable,omitempty" jsonschema:"also disable the account, so that it cannot sign in again"`
}

// SignedOutAccount is the result of [SignOutAccount].
type SignedOutAccount struct {
	Revoked   []Token `json:"revoked"`
	Remaining []Token `json:"remaining" jsonschema:"tokens that it created for other accounts and that were not revoked"`

	Accounts []ProvisionedAccount `json:"accounts,omitempty" jsonschema:"accounts that it created or whose password it set; a sign-out does not change them"`
}
