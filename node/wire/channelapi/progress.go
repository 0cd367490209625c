package channelapi

import "time"

// FileProgress is a file that a channel is processing in batches.
type FileProgress struct {
	Node     string    `json:"node"`
	Channel  string    `json:"channel"`
	File     string    `json:"file"`
	Started  time.Time `json:"started" jsonschema:"when this node started or resumed the file"`
	Size     int64     `json:"size" jsonschema:"bytes in the file"`
	Read     int64     `json:"read" jsonschema:"bytes read so far, slightly ahead of the completed batches; 0 until a batch has succeeded on this node"`
	Batches  int       `json:"batches" jsonschema:"completed batches"`
	Records  int64     `json:"records" jsonschema:"records in the completed batches, including rejected ones"`
	Rejected int64     `json:"rejected"`
}
