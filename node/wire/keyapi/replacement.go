package keyapi

import (
	"time"
)

// The states of a replacement of the cluster's keys.
const (
	ReplacementNone    = "none"    // there was none yet
	ReplacementRunning = "running" // it goes on
	ReplacementDone    = "done"    // the old keys are worth nothing any more
)

// The steps of a replacement, in their order. Each ends when every node has confirmed it.
const (
	ReplaceTrust   = "trust"   // all nodes trust the new authority beside the old one
	ReplaceGossip  = "gossip"  // gossip is encrypted with a new key alone
	ReplaceSecrets = "secrets" // all secrets, in the history too, are sealed with a new key
	ReplaceShow    = "show"    // all nodes show certificates of the new authority
	ReplaceDrop    = "drop"    // no node trusts the old authority, or what the old keys have signed
)

// AuthorityHeader stands in every answer: the SHA-256 of the certificates of the authorities
// that the cluster trusts, in hexadecimal digits and with commas, that of the one which issues
// first. So a client that pins one learns of the next while they are replaced.
const AuthorityHeader = "X-Signalbox-Authority"

// ReplaceKeys asks for new keys in the place of all that the nodes share.
type ReplaceKeys struct {
	Without    []string `json:"without,omitempty" jsonschema:"names or IDs of nodes to evict first: those that are compromised or cannot take part"`
	KeepTokens bool     `json:"keep_tokens,omitempty" jsonschema:"keep access tokens valid; otherwise all are revoked except the caller's"`
}

// KeyReplacement is how far the last replacement of the cluster's keys has come. The
// cluster drives it: it goes on when the node that was asked dies.
type KeyReplacement struct {
	ID      string     `json:"id,omitempty"`
	State   string     `json:"state" jsonschema:"none, running or done"`
	Step    string     `json:"step,omitempty" jsonschema:"trust, gossip, secrets, show or drop"`
	Since   time.Time  `json:"since,omitzero" jsonschema:"when the step started"`
	By      string     `json:"by,omitempty" jsonschema:"account that started the replacement"`
	Begun   time.Time  `json:"begun,omitzero"`
	Ended   *time.Time `json:"ended,omitempty"`
	Driver  string     `json:"driver,omitempty" jsonschema:"node that coordinates the replacement"`
	Without []string   `json:"without,omitempty" jsonschema:"nodes that were evicted"`

	Waiting []WaitingNode `json:"waiting,omitempty" jsonschema:"nodes that have not confirmed the step, at most 10"`

	Authority string `json:"authority,omitempty" jsonschema:"hexadecimal SHA-256 of the new CA certificate"`
	Before    string `json:"before,omitempty" jsonschema:"SHA-256 of the CA certificate being replaced"`
	Key       string `json:"key,omitempty" jsonschema:"ID of the new secret encryption key"`
	Resealed  int    `json:"resealed,omitempty" jsonschema:"number of specs whose secrets were re-encrypted, including those in the history"`
	Tokens    int    `json:"tokens,omitempty" jsonschema:"number of access tokens revoked"`

	CACert  string   `json:"ca_cert,omitempty" jsonschema:"new CA certificate in PEM format, for clients"`
	Secrets []string `json:"secrets,omitempty" jsonschema:"definitions with credentials that the old keys could decrypt; these credentials must be changed separately"`
	ODB     string   `json:"odb,omitempty" jsonschema:"database server whose password every node knows; absent if there is none"`
}

// Over reports whether nothing happens any more.
func (r KeyReplacement) Over() bool { return r.State != ReplacementRunning }

// WaitingNode is a node that a replacement of keys waits for.
type WaitingNode struct {
	Name  string `json:"name"`
	Error string `json:"error" jsonschema:"why the node has not confirmed"`
}
