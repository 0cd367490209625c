package admin

import (
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

func (a *API) accountRoutes() []route {
	get, post := http.MethodGet, http.MethodPost
	return []route{
		{method: get, path: "/accounts", role: odb.Admin, id: "listAccounts", summary: "List accounts.", answer: api.List[api.Account]{}, handle: a.listAccounts},
		{method: post, path: "/accounts", effect: mutating, role: odb.Admin, id: "createAccount", summary: "Create an account.", status: http.StatusCreated, body: api.CreateAccount{}, answer: api.Account{}, handle: a.createAccount},
		{method: http.MethodPut, path: "/accounts/{name}", effect: destructive, role: odb.Admin, id: "updateAccount", summary: "Update an account's role, password or disabled flag. The last administrator cannot be demoted or disabled.", body: api.UpdateAccount{}, answer: api.Account{}, handle: a.updateAccount},
		{method: post, path: "/accounts/{name}/unlock", effect: mutating, role: odb.Admin, id: "unlockAccount", summary: "Unlock an account that was locked after failed sign-in attempts.", answer: api.Account{}, handle: a.unlockAccount},
		{method: http.MethodDelete, path: "/accounts/{name}", role: odb.Admin, id: "deleteAccount", summary: "Delete an account, its tokens and its join tokens. The last administrator cannot be deleted.", handle: a.deleteAccount},
		{
			method: post, path: "/me/password", effect: mutating, role: odb.Viewer, id: "changePassword", timeout: 15 * time.Second, body: api.ChangePassword{}, handle: a.changePassword,
			summary: "Change the caller's password. Requires the current password, and a code if the account has a second factor. Other browser sessions are signed out; tokens remain valid.",
		},
		{
			method: post, path: "/claim", id: "claim", status: http.StatusCreated, timeout: 15 * time.Second, body: api.Claim{}, answer: api.Claimed{}, handle: a.claimCluster,
			summary: "Create the first administrator with the one-time code from this node's console. Available only while no account has a password. No authentication required.",
		},
		{method: post, path: "/claim-code", effect: mutating, role: odb.Admin, id: "newClaimCode", summary: "Generate a new one-time claim code on this node, invalidating the previous one.", status: http.StatusCreated, answer: api.ClaimCode{}, handle: a.newClaimCode},
		{method: get, path: "/access-tokens", role: odb.Admin, id: "listTokens", summary: "List bearer tokens, without their secrets.", answer: api.List[api.Token]{}, handle: a.listTokens},
		{method: post, path: "/access-tokens", effect: mutating, role: odb.Admin, id: "createToken", summary: "Create a bearer token. The secret is returned only in this response.", status: http.StatusCreated, body: api.CreateToken{}, answer: api.NewToken{}, handle: a.createToken},
		{method: http.MethodDelete, path: "/access-tokens/{id}", role: odb.Admin, id: "deleteToken", summary: "Revoke a bearer token.", handle: a.deleteToken},
	}
}
