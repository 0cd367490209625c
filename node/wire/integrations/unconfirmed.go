package integrations

import (
	"net/http"
	"time"

	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// The values of [UnconfirmedKeys.Reason].
const (
	UnconfirmedChanged  = "changed"
	UnconfirmedRestored = "restored"
	UnconfirmedResent   = "resent"
)

// UnconfirmedKeys asks whether an integration delivers unchanged records again, because targets may have other values.
type UnconfirmedKeys struct {
	ID      string    `json:"id" jsonschema:"pass it to the decision, which then fails after another change or restore"`
	Keys    int       `json:"keys" jsonschema:"the number of unconfirmed keys"`
	Reason  string    `json:"reason" jsonschema:"changed: the targets now receive something else; restored: the keys are from an earlier state; resent: a resend has overwritten newer values"`
	Since   time.Time `json:"since,omitzero"`
	Targets []string  `json:"targets" jsonschema:"those that get no unchanged record without a decision"`
}

// The values of [KeysDecision.Action].
const (
	KeysRedeliver = "redeliver"
	KeysAccept    = "accept"
)

// KeysDecision answers [UnconfirmedKeys].
type KeysDecision struct {
	ID     string `json:"id"`
	Action string `json:"action" jsonschema:"redeliver: all targets get the next record of each key; accept: unchanged records are still skipped"`
}

// DecidedKeys is the result of a [KeysDecision].
type DecidedKeys struct {
	Keys int `json:"keys" jsonschema:"the number of keys that were unconfirmed"`
}

// DecideUnconfirmedKeys is POST /integrations/{name}/unconfirmed-keys.
var DecideUnconfirmedKeys = wire.Op[wire.NameAndBody[KeysDecision], DecidedKeys]{
	ID:      "decideUnconfirmedKeys",
	Method:  http.MethodPost,
	Path:    "/integrations/{name}/unconfirmed-keys",
	Role:    odb.Operator,
	Effect:  wire.Destructive,
	Summary: "Decide whether an integration delivers the unchanged records of its unconfirmed keys again.",
}
