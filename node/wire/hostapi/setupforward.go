package hostapi

// InspectHost asks a node to describe a host that is waiting for setup.
type InspectHost struct {
	Link string `json:"link" jsonschema:"the host's setup link, including its code"`
}

// ForwardSetup asks a node to send a setup request to a waiting host.
type ForwardSetup struct {
	Link  string `json:"link" jsonschema:"the host's setup link, including its code"`
	Setup Setup  `json:"setup" jsonschema:"the action must be join"`
}
