package outcomeapi

import (
	"encoding/json"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire/messageapi"
)

// OnceRecord is the record of a ctx.once operation, or of a device write or workflow step whose outcome is unknown.
type OnceRecord struct {
	Key        string            `json:"key"`
	Kind       string            `json:"kind" jsonschema:"once, write, mail, hl7, commit or step"`
	State      string            `json:"state" jsonschema:"running, done or lost (the outcome is unknown)"`
	Version    string            `json:"version" jsonschema:"changes with each attempt and decision"`
	At         time.Time         `json:"at" jsonschema:"when the operation started"`
	Expires    time.Time         `json:"expires,omitzero" jsonschema:"only for a result"`
	Node       string            `json:"node"`
	Service    string            `json:"service,omitempty" jsonschema:"absent if it was not recorded"`
	CID        string            `json:"cid,omitempty"`
	Connection string            `json:"connection,omitempty" jsonschema:"the last connection on which the operation may have had an effect, if known"`
	Target     string            `json:"target,omitempty" jsonschema:"the address of a device write, or the tables of a commit"`
	Value      string            `json:"value,omitempty" jsonschema:"the value of a device write, or the first row of a commit; may be truncated. It requires messages.read_role"`
	Withheld   string            `json:"withheld,omitempty" jsonschema:"why the value is absent: role, settings (messages.content or messages.redact) or key (it cannot be decrypted, nor can the business keys)"`
	Keys       []api.BusinessKey `json:"keys,omitempty"`
	Warning    string            `json:"warning,omitempty"`

	Recipients string `json:"recipients,omitempty" jsonschema:"those who may have received a mail; may be truncated. Like subject, it is withheld like a value"`
	Subject    string `json:"subject,omitempty" jsonschema:"of a mail; for an HL7 message, its type and control ID"`

	Workflow string `json:"workflow,omitempty" jsonschema:"with run and step, identifies a record of the kind step"`
	Run      string `json:"run,omitempty"`
	Step     string `json:"step,omitempty"`

	Cause *base.Cause `json:"cause,omitempty" jsonschema:"of the warning"`
}

// OnceDecision is an operator's statement that an operation happened (settle) or did not (release).
type OnceDecision struct {
	Key      string          `json:"key"`
	Version  string          `json:"version,omitempty" jsonschema:"the listed version; any other causes a conflict"`
	Result   json.RawMessage `json:"result,omitempty" jsonschema:"what ctx.once or the workflow step returns; required to settle either"`
	Force    bool            `json:"force,omitempty" jsonschema:"release a completed operation, so that it runs again, or settle it with another result"`
	NoResend bool            `json:"no_resend,omitempty" jsonschema:"do not resend the messages that failed on this key"`
}

// OnceDecided reports a stored decision.
type OnceDecided struct {
	Key     string              `json:"key"`
	Resent  []messageapi.Resent `json:"resent" jsonschema:"the unresolved messages that had failed on this key"`
	Warning string              `json:"warning,omitempty" jsonschema:"why messages may still need a resend"`

	Notices []base.Notice `json:"notices,omitempty" jsonschema:"the parts of warning, with their causes"`
}
