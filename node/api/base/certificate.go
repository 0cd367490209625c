package base

import "time"

// ConditionCertificate is the condition of findings about certificates that expire.
const ConditionCertificate = "certificate"

// ConfiguredCertificate is an X.509 certificate or a PGP key in a definition or a node's settings.
type ConfiguredCertificate struct {
	Kind        string    `json:"kind" jsonschema:"kind of the definition, or node"`
	Name        string    `json:"name"`
	Field       string    `json:"field" jsonschema:"such as tls.cert"`
	Type        string    `json:"type" jsonschema:"x509 or pgp"`
	Subject     string    `json:"subject" jsonschema:"of a PGP key: its primary user ID"`
	Issuer      string    `json:"issuer,omitempty"`
	Serial      string    `json:"serial" jsonschema:"in hexadecimal; of a PGP key: its key ID"`
	Fingerprint string    `json:"fingerprint" jsonschema:"in hexadecimal; of a certificate: its SHA-256 hash"`
	From        time.Time `json:"from"`
	Until       time.Time `json:"until,omitzero" jsonschema:"absent if it never expires; of a PGP key: when it can no longer sign or no longer encrypt"`
	Unused      string    `json:"unused,omitempty" jsonschema:"why its expiry causes no finding: disabled (the definition), superseded (by a newer one in the same field) or revoked"`
	Nodes       []string  `json:"nodes,omitempty" jsonschema:"the nodes that have it, unless all responding nodes do"`
}
