package base

import "time"

// The states of a [ChannelFile].
const (
	FileWaiting     = "waiting"
	FileProcessing  = "processing"
	FileFailed      = "failed"
	FileNeedsMarker = "needs_marker"
)

// ChannelFiles are the unfinished files of a file channel, on all nodes.
type ChannelFiles struct {
	Processing FileList `json:"processing"`
	Waiting    FileList `json:"waiting" jsonschema:"oldest first"`
	Failed     FileList `json:"failed" jsonschema:"most recent failure first"`
	Errors     []string `json:"errors,omitempty" jsonschema:"why nodes could not list their files; the lists may be incomplete"`
}

// FileList is the start of a list of files.
type FileList struct {
	Items []ChannelFile `json:"items"`
	Total int           `json:"total" jsonschema:"number of files, including those beyond the limit"`
}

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
