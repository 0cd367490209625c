package odb

import "strings"

// ServiceSpec says where a service's code comes from and how it may run. Deploy
// writes Engine, Package and Hash; the rest is the administrator's and survives
// a deployment.
type ServiceSpec struct {
	Engine         string   `json:"engine" title:"Engine" help:"Runtime of the service: go services are compiled into the binary, and typescript and python services are deployed to the cluster." enum:"go,typescript,python" default:"typescript" class:"portable"`
	Package        string   `json:"package" title:"Package" help:"The deployed package that contains the code." literal:"true" when:"engine=typescript,python" required:"true" class:"portable"`
	Hash           string   `json:"hash" title:"Version" help:"SHA-256 hash of the package content." literal:"true" when:"engine=typescript,python" required:"true" class:"portable"`
	Enabled        bool     `json:"enabled" title:"Enabled" help:"A disabled service returns 503." default:"true" class:"portable"`
	Timeout        Duration `json:"timeout" title:"Timeout" help:"Time limit for a call. If empty, the timeout declared in the code applies, or 30s if there is none." example:"5s" class:"portable"`
	MaxInFlight    int      `json:"max_in_flight" title:"Max concurrent calls" help:"Calls over this limit are rejected with 503; 0 means no limit. Counted per node." min:"0" max:"100000" class:"portable"`
	ValidateOutput bool     `json:"validate_output" title:"Validate output" help:"Validate each response against the output schema, and return 500 if it is invalid. Costs about as much as input validation." class:"portable"`
	Note           string   `json:"note" title:"Note" help:"Free-form notes." multiline:"true" class:"portable"`

	bindings
}

// Validate checks the form of the hash.
func (s *ServiceSpec) Validate() Faults {
	var f Faults
	if s.Hash != "" && !IsHash(s.Hash) {
		f.Add("/hash", "must be a SHA-256 hash of 64 hexadecimal digits, got %q", s.Hash)
	}
	return f
}

// IsHash reports whether s is a SHA-256 in lower-case hexadecimal digits.
func IsHash(s string) bool {
	return len(s) == 64 && strings.Trim(s, "0123456789abcdef") == ""
}
