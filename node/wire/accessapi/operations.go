// Package accessapi declares the admin operations for accounts and their tokens.
// It is not part of the public Go API.
package accessapi

import (
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// ListAccounts is GET /accounts.
var ListAccounts = wire.Op[wire.None, api.List[api.Account]]{
	ID:      "listAccounts",
	Method:  http.MethodGet,
	Path:    "/accounts",
	Role:    odb.Admin,
	Summary: "List accounts.",
}

// CreateAccount is POST /accounts.
var CreateAccount = wire.Op[wire.Body[api.CreateAccount], api.Account]{
	ID:      "createAccount",
	Method:  http.MethodPost,
	Path:    "/accounts",
	Role:    odb.Admin,
	Effect:  wire.Mutating,
	Status:  http.StatusCreated,
	Summary: "Create an account.",
}

// UpdateAccount is PUT /accounts/{name}.
var UpdateAccount = wire.Op[wire.NameAndBody[api.UpdateAccount], api.Account]{
	ID:      "updateAccount",
	Method:  http.MethodPut,
	Path:    "/accounts/{name}",
	Role:    odb.Admin,
	Effect:  wire.Destructive,
	Summary: "Update an account's role, password or disabled flag. The last administrator cannot be demoted or disabled.",
}

// UnlockAccount is POST /accounts/{name}/unlock.
var UnlockAccount = wire.Op[wire.Name, api.Account]{
	ID:      "unlockAccount",
	Method:  http.MethodPost,
	Path:    "/accounts/{name}/unlock",
	Role:    odb.Admin,
	Effect:  wire.Mutating,
	Summary: "Unlock an account that was locked after failed sign-in attempts.",
}

// DeleteAccount is DELETE /accounts/{name}.
var DeleteAccount = wire.Op[wire.Name, wire.None]{
	ID:      "deleteAccount",
	Method:  http.MethodDelete,
	Path:    "/accounts/{name}",
	Role:    odb.Admin,
	Summary: "Delete an account, its tokens and its join tokens. The last administrator cannot be deleted.",
}

// ListTokens is GET /access-tokens.
var ListTokens = wire.Op[wire.None, api.List[api.Token]]{
	ID:      "listTokens",
	Method:  http.MethodGet,
	Path:    "/access-tokens",
	Role:    odb.Admin,
	Summary: "List bearer tokens, without their secrets.",
}

// CreateToken is POST /access-tokens.
var CreateToken = wire.Op[wire.Body[api.CreateToken], api.NewToken]{
	ID:      "createToken",
	Method:  http.MethodPost,
	Path:    "/access-tokens",
	Role:    odb.Admin,
	Effect:  wire.Mutating,
	Status:  http.StatusCreated,
	Summary: "Create a bearer token. The secret is returned only in this response.",
}

// DeleteToken is DELETE /access-tokens/{id}.
var DeleteToken = wire.Op[wire.ID, wire.None]{
	ID:      "deleteToken",
	Method:  http.MethodDelete,
	Path:    "/access-tokens/{id}",
	Role:    odb.Admin,
	Summary: "Revoke a bearer token.",
}

// ShowAccountAccess is GET /accounts/{name}/access.
var ShowAccountAccess = wire.Op[wire.Name, api.AccountAccess]{
	ID:      "showAccountAccess",
	Method:  http.MethodGet,
	Path:    "/accounts/{name}/access",
	Role:    odb.Admin,
	Summary: "List the sessions, tokens and join tokens that an account holds or has created, even after its deletion.",
}

// SignOutAccount is POST /accounts/{name}/sign-out.
var SignOutAccount = wire.Op[wire.NameAndBody[api.SignOutAccount], api.SignedOutAccount]{
	ID:      "signOutAccount",
	Method:  http.MethodPost,
	Path:    "/accounts/{name}/sign-out",
	Role:    odb.Admin,
	Effect:  wire.Destructive,
	Summary: "Revoke all sessions, tokens and join tokens of an account, on every node.",
}

// RequireSecondFactor is POST /accounts/{name}/second-factor.
var RequireSecondFactor = wire.Op[wire.NameAndBody[api.RequireSecondFactor], api.Account]{
	ID:      "requireSecondFactor",
	Method:  http.MethodPost,
	Path:    "/accounts/{name}/second-factor",
	Role:    odb.Admin,
	Effect:  wire.Destructive,
	Summary: "Set whether an account must have a second factor. If it has none, its sign-ins end and it must enroll at the next one.",
}

// ResetSecondFactor is DELETE /accounts/{name}/second-factor.
var ResetSecondFactor = wire.Op[wire.Name, api.Account]{
	ID:      "resetSecondFactor",
	Method:  http.MethodDelete,
	Path:    "/accounts/{name}/second-factor",
	Role:    odb.Admin,
	Summary: "Remove an account's second factor and recovery codes, end its sign-ins and unlock it. A requirement remains.",
}
