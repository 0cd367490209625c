package app

import "signalbox.internal/node/api/base"

// SaveCluster is a saved cluster as the user describes it.
type SaveCluster struct {
	Name        string   `json:"name" jsonschema:"unique in the list; entered to confirm destructive actions on a protected cluster"`
	URLs        []string `json:"urls" jsonschema:"control addresses such as https://host:8183, tried in order"`
	Fingerprint string   `json:"fingerprint" jsonschema:"sha256: followed by the hexadecimal SHA-256 of the cluster's CA certificate"`
	Colour      string   `json:"colour,omitempty" jsonschema:"#rrggbb"`
	Tag         string   `json:"tag,omitempty"`
	Environment string   `json:"environment,omitempty" jsonschema:"for example production or test"`
	Protected   bool     `json:"protected,omitempty" jsonschema:"destructive actions require the percent-encoded name in the X-Confirm header"`
	ReadOnly    bool     `json:"read_only,omitempty" jsonschema:"reject all changes"`
}

// Paste is what a user pasted or dropped: a signalbox:// link, a control address, the
// run file of a node, or an exported list.
type Paste struct {
	Link string `json:"link" jsonschema:"the text to parse"`
}

// Parsed is what a pasted text holds.
type Parsed struct {
	Cluster  SaveCluster   `json:"cluster" jsonschema:"ready to be saved; for a bare address, the fingerprint is the one that the server presents"`
	Code     string        `json:"code,omitempty" jsonschema:"one-time code for creating the first administrator"`
	Exists   string        `json:"exists,omitempty" jsonschema:"ID of a saved cluster with the same CA"`
	Shown    *Shown        `json:"shown,omitempty" jsonschema:"result of probing the addresses; absent for an exported list"`
	Clusters []SaveCluster `json:"clusters,omitempty" jsonschema:"all clusters of an exported list, to be saved individually or imported"`
}

// Shown is what answers at the addresses of a link.
type Shown struct {
	Reachable   bool   `json:"reachable"`
	URL         string `json:"url,omitempty" jsonschema:"the address that responded"`
	Fingerprint string `json:"fingerprint,omitempty" jsonschema:"fingerprint of the CA that the server presents"`
	Matches     bool   `json:"matches" jsonschema:"whether the fingerprint matches the link; false if the link has none, in which case compare it with the node's console"`
	Why         string `json:"why,omitempty" jsonschema:"description of the problem"`

	Cause *base.Cause `json:"cause,omitempty" jsonschema:"a code for why"`
}

// ClusterFile is the list of clusters as a file: import and export. It has no secret.
type ClusterFile struct {
	Signalbox string        `json:"signalbox" jsonschema:"always clusters/1"`
	Clusters  []SaveCluster `json:"clusters"`
}
