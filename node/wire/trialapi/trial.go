package trialapi

import (
	"encoding/json"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire/messageapi"
)

// TrialRequest runs undeployed code, either with the stored input of Message or by calling Service
// with Input.
type TrialRequest struct {
	Package api.Package `json:"package"`
	Message string      `json:"message,omitempty" jsonschema:"message ID or correlation ID; required unless service is set"`
	Live    bool        `json:"live,omitempty" jsonschema:"let the code use real connections, topics and shared state; otherwise these operations are blocked"`

	Service string          `json:"service,omitempty" jsonschema:"the service to call with input, instead of repeating the call of a message"`
	Input   json.RawMessage `json:"input,omitempty" jsonschema:"sample input for service; at most 1 MiB"`
}

// The values of [Trial.Outcome] in addition to done, failed and refused.
const (
	TrialBlocked = "blocked" // the code attempted an operation that requires [TrialRequest.Live]
	TrialInvalid = "invalid" // the package does not compile
)

// Trial is the result of a [TrialRequest]. The message itself is unchanged.
type Trial struct {
	Outcome    string              `json:"outcome" jsonschema:"done, failed, refused, blocked (the code needs live) or invalid (it does not compile)"`
	Service    string              `json:"service,omitempty" jsonschema:"the service that was called"`
	Status     int                 `json:"status,omitempty"`
	TookMS     float64             `json:"took_ms"`
	Output     *messageapi.Content `json:"output,omitempty" jsonschema:"truncated to 64 KiB"`
	Code       string              `json:"code,omitempty"`
	Error      string              `json:"error,omitempty"`
	Place      string              `json:"place,omitempty" jsonschema:"file:line of the error"`
	Package    string              `json:"package,omitempty" jsonschema:"the package that contains the source line"`
	Operations []TrialOperation    `json:"operations" jsonschema:"the first 100 operations on connections, topics and shared state"`
	Log        []string            `json:"log" jsonschema:"the first 100 lines that the code logged"`
	Messages   []api.BuildMessage  `json:"messages" jsonschema:"why the package does not compile"`
	Warning    string              `json:"warning,omitempty" jsonschema:"how the call differs from the original"`

	Notices []base.Notice `json:"notices,omitempty" jsonschema:"the parts of warning, with their causes"`
}

// TrialOperation is an operation that a trial ran or blocked.
type TrialOperation struct {
	Operation string `json:"operation" jsonschema:"such as sql.query"`
	Target    string `json:"target,omitempty" jsonschema:"name of the connection, topic or cache"`
	Outcome   string `json:"outcome" jsonschema:"done, failed or blocked"`
}
