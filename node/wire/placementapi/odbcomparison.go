package placementapi

import (
	"time"
)

// ODBComparison is what the comparisons of a replicated ODB's replicas have shown.
type ODBComparison struct {
	At          time.Time       `json:"at" jsonschema:"when the replicas were last compared"`
	Differences []ODBDifference `json:"differences" jsonschema:"empty if no replica is known to differ"`
	Missing     []string        `json:"missing,omitempty" jsonschema:"names of the members that did not take part in the last comparison"`
}

// ODBDifference is a replica whose rows differ from those of others.
type ODBDifference struct {
	Node     string   `json:"node" jsonschema:"name of the node or witness"`
	Tables   []string `json:"tables" jsonschema:"the tables that differ"`
	Outvoted bool     `json:"outvoted" jsonschema:"it differs from a majority of equal replicas and can be repaired; otherwise it is unknown which replica is correct"`
}

// RepairODB asks to replace an outvoted replica with the majority's copy.
type RepairODB struct {
	Node    string `json:"node" jsonschema:"name or ID of the node or witness"`
	Cluster string `json:"cluster" jsonschema:"the cluster's name, as confirmation"`
}

// RepairedODB describes a repair after which the replica equals the majority's.
type RepairedODB struct {
	Node   string   `json:"node" jsonschema:"name of the node or witness"`
	Tables []string `json:"tables" jsonschema:"the tables that differed"`
	Saved  string   `json:"saved" jsonschema:"directory on that host with the replica's previous files"`
}
