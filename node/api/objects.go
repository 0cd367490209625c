package api

import (
	"encoding/json"
	"time"
)

// The values of [ChannelFile.State].
const (
	FileWaiting     = "waiting"
	FileNeedsMarker = "needs_marker"
	FileProcessing  = "processing"
	FileFailed      = "failed"
)

// ChannelFile is a file that a channel has not processed successfully yet.
type ChannelFile struct {
	Name     string    `json:"name"`
	State    string    `json:"state" jsonschema:"waiting, needs_marker (its marker file is missing), processing (including retries) or failed"`
	Size     int64     `json:"size" jsonschema:"in bytes"`
	Modified time.Time `json:"modified"`
	Node     string    `json:"node,omitempty" jsonschema:"the node that processes the file or on which it failed; for a waiting file, the node that sees it, if only one of several does"`
	Error    string    `json:"error,omitempty" jsonschema:"why the file failed or cannot be picked up"`
	Failed   time.Time `json:"failed,omitzero" jsonschema:"time of the last failure"`
	Attempts int       `json:"attempts,omitempty"`
	CID      string    `json:"cid,omitempty" jsonschema:"correlation ID of the failed message; use it to resend or discard the file"`
}

// FileList is the start of a list of files.
type FileList struct {
	Items []ChannelFile `json:"items"`
	Total int           `json:"total" jsonschema:"number of files, including those beyond the limit"`
}

// ChannelFiles are the unfinished files of a file channel, on all nodes.
type ChannelFiles struct {
	Processing FileList `json:"processing"`
	Waiting    FileList `json:"waiting" jsonschema:"oldest first"`
	Failed     FileList `json:"failed" jsonschema:"most recent failure first"`
	Errors     []string `json:"errors,omitempty" jsonschema:"why nodes could not list their files; the lists may be incomplete"`
}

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
}

// ConnectionTest is the result of testing a connection on one node.
type ConnectionTest struct {
	OK     bool    `json:"ok"`
	Node   string  `json:"node" jsonschema:"the node that ran the test"`
	TookMS float64 `json:"took_ms"`
	Step   string  `json:"step,omitempty" jsonschema:"the step that failed: settings, DNS, TCP, TLS, login, permission or ping"`
	Error  string  `json:"error,omitempty"`
	Note   string  `json:"note,omitempty" jsonschema:"what the test did not verify"`
}
