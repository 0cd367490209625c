package joinapi

import (
	"signalbox.internal/odb"
)

// JoinAsk is what a box sends that wants to become a node.
type JoinAsk struct {
	Token   string `json:"token,omitempty" jsonschema:"join token ID; if absent, an administrator must approve the request"`
	Secret  string `json:"secret,omitempty" jsonschema:"join token secret"`
	Name    string `json:"name" jsonschema:"requested node name"`
	Request []byte `json:"request" jsonschema:"certificate signing request for the node's key, in DER"`
	Nonce   []byte `json:"nonce" jsonschema:"32 random bytes; reuse the same value when polling"`
	Box     string `json:"box,omitempty" jsonschema:"used to detect whether both nodes are on the same host"`
	Replace bool   `json:"replace,omitempty" jsonschema:"replace the lost node of the same name"`
}

// JoinCommit goes before a JoinAsk without a token: it binds the box to its key
// and nonce before it hears the cluster's part of the code.
type JoinCommit struct {
	Commit []byte `json:"commit" jsonschema:"SHA-256 of the nonce and the request"`
}

// JoinSalt is the cluster's part of the code.
type JoinSalt struct {
	Salt []byte `json:"salt"`
}

// JoinAnswer is how far a join has come.
type JoinAnswer struct {
	State  odb.JoinState `json:"state" jsonschema:"waiting or approved"`
	Code   string        `json:"code,omitempty" jsonschema:"verification code to compare with the one that the joining node shows"`
	Bundle *JoinBundle   `json:"bundle,omitempty"`
}

// JoinBundle is what makes a box a node. It is nothing but secrets.
type JoinBundle struct {
	Cluster    string   `json:"cluster"`
	CACert     []byte   `json:"ca_cert"`
	CAKey      []byte   `json:"ca_key"`
	GossipKeys [][]byte `json:"gossip_keys"`
	// GossipGeneration grows with each change of the keys.
	GossipGeneration int64    `json:"gossip_generation"`
	Secrets          []byte   `json:"secrets" jsonschema:"the key ring"`
	ODB              string   `json:"odb" jsonschema:"DSN"`
	Network          string   `json:"network"`
	FloatingAddress  string   `json:"floating_address,omitempty"`
	Gossip           []string `json:"gossip" jsonschema:"gossip addresses of cluster members"`
	// Members are all nodes: a box that keeps the ODB with them knows them before it has it.
	Members []odb.Member `json:"members,omitempty"`
	// UpgradeKeys is the upgrade_keys setting of the node that responds.
	UpgradeKeys string `json:"upgrade_keys,omitempty"`
}

// CreateJoinToken asks for a join token.
type CreateJoinToken struct {
	TTLSeconds int64  `json:"ttl_seconds,omitempty" jsonschema:"lifetime in seconds; default 3600"`
	Uses       int    `json:"uses,omitempty" jsonschema:"number of nodes that can join with the token; default 1"`
	Approve    bool   `json:"approve,omitempty" jsonschema:"also require administrator approval for each node"`
	Witness    bool   `json:"witness,omitempty" jsonschema:"the token admits a witness instead of a node"`
	Note       string `json:"note,omitempty"`
}

// NewJoinToken is a fresh join token. Its text is shown once.
type NewJoinToken struct {
	odb.JoinToken
	Token string `json:"token"`
}

// DecideJoin is an administrator's word on a box that waits.
type DecideJoin struct {
	Approve bool   `json:"approve"`
	Code    string `json:"code,omitempty" jsonschema:"code shown by the joining node; if given, it must match the request"`
}

// WaitingBox is a box that asks to join, and what was decided of it.
type WaitingBox struct {
	odb.JoinRequest
}
