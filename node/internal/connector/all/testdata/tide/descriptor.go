package tide

import (
	"strings"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
)

// Descriptor implements [connector.Describer].
func (Connector) Descriptor() connector.Descriptor {
	return connector.Descriptor{
		Title:    "Tide",
		Settings: settings{}, Shared: []string{"username", "timeout", "tls"}, Validate: validate,
		Target: func(spec *odb.OutgoingSpec) string { return connector.SettingsOf[settings](spec.Settings).Harbour },
		Source: sourceSettings{}, ValidateSource: validateSource, Metadata: metadata{},
	}
}

type settings struct {
	Harbour  string     `json:"harbour" title:"Harbour" help:"Location of the gauge." required:"true" class:"site"`
	Key      odb.Secret `json:"key" title:"Key" help:"Access key of the gauge." class:"site"`
	Depth    int        `json:"depth" title:"Depth" help:"In metres at low tide." default:"4" min:"1" class:"portable"`
	Fallback string     `json:"fallback" title:"Fallback" help:"Another gauge." ref:"outgoing" class:"portable"`
}

func validate(spec *odb.OutgoingSpec) (f odb.Faults) {
	s := connector.SettingsOf[settings](spec.Settings)
	if strings.Contains(s.Harbour, "Atlantis") {
		f.Add("/tide/harbour", "is under water")
	}
	if spec.Username != "" && s.Key.IsZero() {
		f.Add("/tide/key", "is required with username")
	}
	return f
}

type sourceSettings struct {
	Station string `json:"station" title:"Station" help:"The station to read." required:"true" class:"portable"`
}

func validateSource(spec *odb.ChannelSpec) (f odb.Faults) {
	if spec.Body != "auto" {
		f.Add("/body", "must be auto")
	}
	return f
}

type metadata struct {
	Station    string    `json:"station" help:"Where it was measured."`
	MeasuredAt time.Time `json:"measured_at"`
	Warnings   []string  `json:"warnings,omitempty"`
}
