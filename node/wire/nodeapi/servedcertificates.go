package nodeapi

import (
	"time"

	"signalbox.internal/node/api/base"
)

// Certificates are the cluster's authority and what its nodes show; never a key.
type Certificates struct {
	Authority Certificate       `json:"authority"`
	Nodes     []NodeCertificate `json:"nodes"`

	Configured []base.ConfiguredCertificate `json:"configured,omitempty" jsonschema:"certificates and PGP keys in definitions and node settings, the first to expire first"`
}

// Certificate is what a certificate says.
type Certificate struct {
	Subject string    `json:"subject"`
	Issuer  string    `json:"issuer"`
	Serial  string    `json:"serial" jsonschema:"in hexadecimal"`
	SHA256  string    `json:"sha256" jsonschema:"certificate hash in hexadecimal; for the CA, this is the pinned fingerprint"`
	From    time.Time `json:"from"`
	Until   time.Time `json:"until"`
	Hosts   []string  `json:"hosts,omitempty" jsonschema:"host names and addresses for which the certificate is valid"`
	Source  string    `json:"source,omitempty" jsonschema:"origin of a traffic port certificate: a file or directory on the node, or certificate/NAME"`
	Default bool      `json:"default,omitempty" jsonschema:"the traffic port serves this certificate to clients that send no host name or one that matches no certificate"`

	Automatic bool `json:"automatic,omitempty" jsonschema:"the cluster renews it through ACME, and the renewal is not overdue"`
}

// NodeCertificate is what one node shows at its ports.
type NodeCertificate struct {
	Node    string       `json:"node"`
	Control *Certificate `json:"control,omitempty" jsonschema:"control port certificate, issued by the cluster's CA"`
	Renews  *time.Time   `json:"renews,omitempty" jsonschema:"when the node renews it automatically"`
	Traffic *Certificate `json:"traffic,omitempty" jsonschema:"default traffic port certificate, which an administrator must renew; absent for plain HTTP"`
	// Serves has all certificates of the traffic port.
	Serves []Certificate `json:"serves,omitempty" jsonschema:"all traffic port certificates, the default first"`
	Error  string        `json:"error,omitempty" jsonschema:"why the certificates are unavailable"`
}
