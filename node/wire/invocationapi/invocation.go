package invocationapi

import (
	"encoding/json"
	"time"

	"signalbox.internal/node/api"
)

// Started says that a call runs and under which id its outcome will be.
type Started struct {
	CID     string `json:"cid"`
	Service string `json:"service"`
}

// Invocation is a call that was started without waiting for it.
type Invocation struct {
	CID         string          `json:"cid"`
	Service     string          `json:"service"`
	State       string          `json:"state" jsonschema:"running, done or failed"`
	Started     time.Time       `json:"started"`
	Finished    *time.Time      `json:"finished,omitempty"`
	DurationMS  float64         `json:"duration_ms"`
	Status      int             `json:"status,omitempty" jsonschema:"status that the service set for a channel response"`
	ContentType string          `json:"content_type,omitempty"`
	Answer      json.RawMessage `json:"answer,omitempty" jsonschema:"the service's response, if it is JSON"`
	Body        *api.File       `json:"body,omitempty" jsonschema:"the service's response, if it is not JSON"`
	Cut         bool            `json:"cut,omitempty" jsonschema:"the response was too large to store"`
	Problem     *api.Problem    `json:"problem,omitempty" jsonschema:"the error, if the call failed"`
}

// Answer is what a service answered.
type Answer struct {
	Body        []byte
	ContentType string // "application/json" unless the service chose another
	Status      int    // what a channel would answer with
	CID         string
}
