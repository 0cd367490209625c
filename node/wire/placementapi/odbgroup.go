package placementapi

import (
	"time"
)

// ODBGroup is how the boxes are that keep the ODB themselves, as the node that answers can
// tell: also without a majority.
type ODBGroup struct {
	Majority bool        `json:"majority" jsonschema:"a quorum of voters is responding, so changes can be made"`
	Spare    int         `json:"spare" jsonschema:"number of additional voters that can fail at once without losing quorum"`
	Needed   []string    `json:"needed" jsonschema:"names of the voters whose failure would lose quorum; empty if one more failure is tolerated"`
	Leader   string      `json:"leader,omitempty" jsonschema:"name of the leader; absent if there is none"`
	Since    time.Time   `json:"since" jsonschema:"when the current leader was elected, or since when there has been none"`
	Term     int64       `json:"term" jsonschema:"increases with each election"`
	Members  []ODBMember `json:"members"`

	AwaitingLeader bool `json:"awaiting_leader,omitempty" jsonschema:"there is no leader although a majority of the voters responds, so no rescue is needed"`

	Comparison *ODBComparison `json:"comparison,omitempty" jsonschema:"absent until the replicas have been compared"`
}

// ODBMember is one box that keeps the ODB.
type ODBMember struct {
	Name    string    `json:"name" jsonschema:"the member's name, or its ID if the name is unknown"`
	ID      string    `json:"id" jsonschema:"node ID"`
	Votes   bool      `json:"votes" jsonschema:"the replica counts towards quorum; non-voters only replicate"`
	Leader  bool      `json:"leader"`
	Answers bool      `json:"answers"`
	Heard   time.Time `json:"heard" jsonschema:"when the member was last seen; year 1 if not since the responding node started"`
	Behind  int64     `json:"behind" jsonschema:"replication lag in log entries; unknown if the member is not responding"`
	Stopped string    `json:"stopped,omitempty" jsonschema:"why a responding member has stopped replicating: disk, newer-program or fault"`
	Error   string    `json:"error,omitempty" jsonschema:"details of why it stopped"`
	Local   bool      `json:"local" jsonschema:"this is the responding node"`
	Witness bool      `json:"witness,omitempty" jsonschema:"the member only votes and is not a node"`
}

// RescueODB asks for the ODB to go on with what one node has.
type RescueODB struct {
	Node    string `json:"node" jsonschema:"name or ID of the surviving node, which must be the one that receives the request; if empty, the responding node with the newest replica"`
	Cluster string `json:"cluster,omitempty" jsonschema:"the cluster's name, as confirmation; required if node is empty"`
	DryRun  bool   `json:"dry_run,omitempty" jsonschema:"report the outcome without changing anything"`
}

// RescuedODB says with what the ODB went on, or would.
type RescuedODB struct {
	Node   string    `json:"node"`
	Newest time.Time `json:"newest,omitzero" jsonschema:"time of the node's last log entry; later writes on the lost nodes are gone; absent if unknown"`
	Lost   []string  `json:"lost" jsonschema:"names of the nodes that are not responding"`
	Follow []string  `json:"follow" jsonschema:"names of the responding nodes, which adopt this node's replica automatically"`
	Saved  string    `json:"saved,omitempty" jsonschema:"directory on the node's host that holds its replica as it was before the rescue"`

	Cluster string       `json:"cluster,omitempty" jsonschema:"the name that confirms the rescue"`
	Risks   []RescueRisk `json:"risks,omitempty" jsonschema:"what may be lost or repeated, and what happens if the lost hosts return"`
}

// RescueRisk is a possible consequence of a rescue.
type RescueRisk struct {
	Code   string `json:"code" jsonschema:"changes, messages, revocations, state, return, split, outvoted or workflows"`
	Detail string `json:"detail"`
}
