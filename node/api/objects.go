package api

import (
	"encoding/json"
	"time"

	"signalbox.internal/node/api/base"
)

// The values of [ChannelFile.State].
const (
	FileWaiting     = base.FileWaiting
	FileNeedsMarker = base.FileNeedsMarker
	FileProcessing  = base.FileProcessing
	FileFailed      = base.FileFailed
)

// ChannelFile is a file that a channel has not processed successfully yet.
type ChannelFile = base.ChannelFile

// FileList is the start of a list of files.
type FileList = base.FileList

// ChannelFiles are the unfinished files of a file channel, on all nodes.
type ChannelFiles = base.ChannelFiles

// LastMessages has the time of each channel's most recent message.
type LastMessages struct {
	Channels map[string]time.Time `json:"channels" jsonschema:"by channel name; absent if no responding node has received a message since it started"`
	Coverage Coverage             `json:"coverage"`
}

// TestConnection asks for a test of an outgoing connection that need not be saved.
type TestConnection struct {
	Name string          `json:"name,omitempty" jsonschema:"name under which the spec would be saved; required to use the stored secrets of that connection"`
	Spec json.RawMessage `json:"spec"`
}

// Verification is the result of checking how a database handles values and transactions.
type Verification struct {
	Name   string              `json:"name"`
	OK     bool                `json:"ok" jsonschema:"every check passed"`
	Node   string              `json:"node" jsonschema:"the node that ran the checks"`
	TookMS float64             `json:"took_ms"`
	Checks []VerificationCheck `json:"checks" jsonschema:"in order; they end early if the connection or the temporary table is unusable"`
}

// VerificationCheck is one check of a [Verification].
type VerificationCheck struct {
	Name  string `json:"name" jsonschema:"a stable identifier, such as decimal, time_zone or rollback"`
	OK    bool   `json:"ok"`
	Error string `json:"error,omitempty"`

	Cause *base.Cause `json:"cause,omitempty" jsonschema:"a code for the error, if it is of a known type"`
}

// ConnectionTest is the result of testing a connection on one node.
type ConnectionTest struct {
	OK     bool    `json:"ok"`
	Node   string  `json:"node" jsonschema:"the node that ran the test"`
	TookMS float64 `json:"took_ms"`
	Step   string  `json:"step,omitempty" jsonschema:"the step that failed: settings, DNS, TCP, TLS, login, permission or ping"`
	Error  string  `json:"error,omitempty"`
	Note   string  `json:"note,omitempty" jsonschema:"what the test did not verify"`

	Cause *base.Cause `json:"cause,omitempty" jsonschema:"a code for the error, if it is of a known type"`
}
