package joinapi

import (
	"signalbox.internal/odb"
)

// WitnessAsk is what a witness sends that wants to take part, or another certificate.
type WitnessAsk struct {
	Token   string `json:"token,omitempty" jsonschema:"join token ID; absent if the witness is already a member"`
	Secret  string `json:"secret,omitempty" jsonschema:"join token secret"`
	Name    string `json:"name" jsonschema:"display name"`
	Address string `json:"address" jsonschema:"host:port at which the nodes reach the witness"`
	Request []byte `json:"request" jsonschema:"certificate signing request for the witness's key, in DER"`
}

// WitnessAnswer is what a witness has of the cluster. It has no key in it.
type WitnessAnswer struct {
	Cluster     string       `json:"cluster"`
	Group       string       `json:"group,omitempty" jsonschema:"ODB replication group; the first group has no name"`
	Network     string       `json:"network"`
	Authorities []byte       `json:"authorities" jsonschema:"CA certificates that the nodes trust, in PEM"`
	Certificate []byte       `json:"certificate" jsonschema:"the witness's certificate, in PEM"`
	Nodes       []odb.Member `json:"nodes"`
	UpgradeKeys string       `json:"upgrade_keys,omitempty" jsonschema:"the upgrade_keys setting of the responding node"`
}
