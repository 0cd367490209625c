// Package api has the types of /api that whoever serves the pages answers: the desktop
// app for each cluster of its list, a node for its own.
//
// It holds JSON and nothing that acts. What else the app alone answers is in package app; what
// the cluster itself answers below /api/clusters/{id}/v1 is in node/api. TypeScript has all of them
// by app/typegen.
package api

import (
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/node/wire/statusapi"
)

// Mode says what the handler serves.
type Mode string

// The modes.
const (
	ModeDesktop Mode = "desktop" // the app's own window
	ModeBrowser Mode = "browser" // a plain browser on this machine
	ModeNode    Mode = "node"    // a browser at a node's control port
)

// State is the health of a cluster as this machine sees it.
type State string

// The states.
const (
	StateUp      State = "up"      // a node answered
	StateDown    State = "down"    // no node answers, or what answers is another cluster
	StateUnknown State = "unknown" // not asked yet since the start
)

// AppInfo says what answers below /api.
type AppInfo struct {
	Mode    Mode   `json:"mode"`
	Version string `json:"version" jsonschema:"empty unless the caller is signed in"`
	Fixed   bool   `json:"fixed,omitempty" jsonschema:"a node is serving its own cluster: the list has exactly one entry, which cannot be changed or removed"`
	Notice  string `json:"notice,omitempty" jsonschema:"a notice for the user, such as an unreadable file that was moved aside"`

	Shell *ShellInfo `json:"shell,omitempty" jsonschema:"capabilities of the desktop window; absent in a browser"`
}

// ShellInfo says what the window around the page can do. A plain browser has no window
// of ours, and the page does with what a browser has.
type ShellInfo struct {
	Dialogs       bool `json:"dialogs" jsonschema:"files are opened and saved with native dialogs"`
	Drop          bool `json:"drop" jsonschema:"the window handles dropped files instead of the page"`
	Notifications bool `json:"notifications" jsonschema:"the system can show notifications"`
	GPU           bool `json:"gpu" jsonschema:"hardware acceleration can be configured"`
}

// Cluster is a saved cluster and how it is.
type Cluster struct {
	ID          string   `json:"id" jsonschema:"stable ID within this list"`
	Name        string   `json:"name"`
	URLs        []string `json:"urls"`
	Fingerprint string   `json:"fingerprint"`
	Colour      string   `json:"colour,omitempty"`
	Tag         string   `json:"tag,omitempty"`
	Environment string   `json:"environment,omitempty"`
	Protected   bool     `json:"protected"`
	ReadOnly    bool     `json:"read_only"`

	State   State      `json:"state"`
	Since   time.Time  `json:"since" jsonschema:"when the cluster entered this state"`
	Seen    *time.Time `json:"seen,omitempty" jsonschema:"when a node last responded; absent if never"`
	Why     string     `json:"why,omitempty" jsonschema:"why the cluster is not up"`
	NextTry *time.Time `json:"next_try,omitempty" jsonschema:"time of the next automatic retry; absent while the cluster is up or a request is in progress"`
	URL     string     `json:"url,omitempty" jsonschema:"the address that responded last"`
	Stopped bool       `json:"stopped,omitempty" jsonschema:"the cluster runs on this computer and is not up because it was stopped, which is not an outage"`

	Addresses        []Address `json:"addresses" jsonschema:"in the same order as urls"`
	ForeignAuthority string    `json:"foreign_authority,omitempty" jsonschema:"fingerprint of an unexpected CA presented instead of the cluster's; nothing was sent to that server"`

	SignedInAs  string     `json:"signed_in_as,omitempty" jsonschema:"account name; absent if not signed in"`
	Role        string     `json:"role,omitempty" jsonschema:"the account's role at sign-in"`
	Expires     *time.Time `json:"expires,omitempty" jsonschema:"when the session expires; absent if never"`
	ExpiresSoon bool       `json:"expires_soon,omitempty" jsonschema:"the session expires within 15 minutes"`
	SignInEnded string     `json:"sign_in_ended,omitempty" jsonschema:"why the last session is no longer valid"`

	Status *Known `json:"status,omitempty" jsonschema:"the last known state; absent if none was ever read"`

	Cause *base.Cause `json:"cause,omitempty" jsonschema:"a code for why"`

	CopyOf string `json:"copy_of,omitempty" jsonschema:"for a test copy, the name of its original: an earlier cluster in the list that has the same CA"`

	Unsupported *UnsupportedRelease `json:"unsupported,omitempty" jsonschema:"absent if the app manages the cluster's release, or does not know it yet"`
}

// UnsupportedRelease describes a cluster that the app only upgrades, because its release is older than the previous one.
type UnsupportedRelease struct {
	Version       string `json:"version" jsonschema:"the oldest version among the running nodes"`
	Next          string `json:"next" jsonschema:"the release that a rolling upgrade must install first"`
	RemoteUpgrade bool   `json:"remote_upgrade" jsonschema:"the app can upgrade the cluster; otherwise each host must be upgraded"`
}

// Known is what a cluster last said of itself.
type Known struct {
	At         time.Time        `json:"at" jsonschema:"when it was read"`
	AgeSeconds float64          `json:"age_seconds" jsonschema:"current age in seconds"`
	Status     statusapi.Status `json:"status"`
	Nodes      []nodeapi.Node   `json:"nodes"`
}

// Address is one address of a cluster and what came of the last try to use it.
type Address struct {
	URL   string     `json:"url"`
	InUse bool       `json:"in_use,omitempty" jsonschema:"this address is tried first"`
	State State      `json:"state" jsonschema:"up if it responded, down if it did not, unknown if not tried since startup"`
	At    *time.Time `json:"at,omitempty" jsonschema:"time of the last attempt"`
	Why   string     `json:"why,omitempty" jsonschema:"why the attempt failed"`
	// Authority is set when something of another authority answers there.
	Authority string `json:"authority,omitempty" jsonschema:"fingerprint of an unexpected CA presented at this address; nothing was sent to that server"`

	Cause *base.Cause `json:"cause,omitempty" jsonschema:"a code for why"`
}

// SignIn signs in by account and password, or by token.
type SignIn struct {
	Account  string `json:"account,omitempty"`
	Password string `json:"password,omitempty"`
	Code     string `json:"code,omitempty" jsonschema:"code or recovery code of the second factor"`
	Ticket   string `json:"ticket,omitempty" jsonschema:"ticket of a required enrollment"`
	Token    string `json:"token,omitempty" jsonschema:"a bearer token, instead of account and password"`
	Identity string `json:"identity,omitempty" jsonschema:"an identity provider of type ldap that checks the account and password"`
}

// OIDCSignIn is one step of a sign-in with an OpenID Connect provider. Identity starts it. In a node's console, the
// page then navigates to [OIDCStep.URL], and sends Response when it returns. In the app, the page opens that URL in
// the browser and sends Wait until the step is no longer pending.
type OIDCSignIn struct {
	Identity string `json:"identity,omitempty"`
	Response string `json:"response,omitempty" jsonschema:"the query string of the provider's redirect"`
	Wait     bool   `json:"wait,omitempty"`
	Test     bool   `json:"test,omitempty" jsonschema:"in the app, with identity: only test the sign-in"`
	Security string `json:"security,omitempty" jsonschema:"in the app, instead of identity: give consent for this OAuth 2 security definition"`
}

// OIDCStep is the response to an [OIDCSignIn]. It is empty when the user is signed in.
type OIDCStep struct {
	URL     string `json:"url,omitempty" jsonschema:"where the user signs in"`
	Pending bool   `json:"pending,omitempty" jsonschema:"the app is waiting for the provider's redirect"`

	Report *signinapi.SignInReport `json:"report,omitempty" jsonschema:"the result of a test"`
}

// SignOut ends a sign-in.
type SignOut struct {
	Revoke bool `json:"revoke,omitempty" jsonschema:"also revoke a pasted token; a token obtained by signing in is always revoked"`
}

// SignedOut says what became of the token. It is forgotten in any case.
type SignedOut struct {
	Revoked bool   `json:"revoked" jsonschema:"the cluster no longer accepts the token"`
	Why     string `json:"why,omitempty" jsonschema:"why the token was not revoked"`
}

// Change is something that changed in the list of clusters or in the health of one.
// Read the object itself for the truth.
type Change struct {
	Type    ChangeType `json:"type"`
	Cluster string     `json:"cluster,omitempty" jsonschema:"cluster ID; absent if the change concerns the whole list or the app"`
}

// ChangeType says what changed.
type ChangeType string

// The types of changes.
const (
	ChangeList     ChangeType = "list"     // a cluster was added, changed or removed
	ChangeHealth   ChangeType = "health"   // state, since, why or address
	ChangeStatus   ChangeType = "status"   // the last known state
	ChangeSignIn   ChangeType = "sign_in"  // signed in or out, or the sign-in ends soon
	ChangeVault    ChangeType = "vault"    // where credentials are kept, or whether they are locked
	ChangeSettings ChangeType = "settings" // of the app
	ChangeCluster  ChangeType = "cluster"  // the cluster tells of an event; read /v1/events
	ChangeShell    ChangeType = "shell"    // the window tells something; POST /api/shell/take
)

// Changes is what changed after a cursor.
type Changes struct {
	Changes []Change `json:"changes"`
	Cursor  string   `json:"cursor" jsonschema:"value of ?after= for the next request"`
	Reset   bool     `json:"reset,omitempty" jsonschema:"the cursor has expired or predates a restart: reload everything"`
}
