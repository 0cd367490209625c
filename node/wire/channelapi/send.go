package channelapi

import (
	"net/http"
	"time"

	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// MaxMessage is the largest content of a [ChannelMessage], in bytes.
const MaxMessage = 10 << 20

// The codes of the problems that are specific to [SendMessage].
const (
	CodePaused     = "send_paused"      // the channel or the cluster is paused
	CodeFileName   = "send_file_name"   // the channel would not read a file with this name
	CodeFileExists = "send_file_exists" // the folder has a file with this name
	CodeOtherPath  = "send_other_path"  // the method and path do not lead to the channel
)

// ChannelMessage is a request, a file or a topic's message.
type ChannelMessage struct {
	Content []byte `json:"content,omitempty" jsonschema:"the body or the file; at most 10 MiB"`
	File    string `json:"file,omitempty" jsonschema:"for a file channel: the name, without a folder"`
	Sample  bool   `json:"sample,omitempty" jsonschema:"for a file channel: the file is only a sample, so an integration removes no rows from a mirrored table"`

	Method  string            `json:"method,omitempty" jsonschema:"for HTTP; default: the channel's method, or POST for ANY"`
	Path    string            `json:"path,omitempty" jsonschema:"for HTTP, with the query; default: the channel's path"`
	Headers map[string]string `json:"headers,omitempty" jsonschema:"for HTTP, including the credential that the channel requires"`
	Tool    string            `json:"tool,omitempty" jsonschema:"for an MCP channel: the tool to call; content is then the JSON object of its arguments"`
}

// SentMessage is the result of [SendMessage].
type SentMessage struct {
	At  time.Time `json:"at" jsonschema:"the node's time before it sent the message"`
	CID string    `json:"cid,omitempty" jsonschema:"correlation ID; absent for a file, which gets one when the channel reads it"`

	File string `json:"file,omitempty"`
	Node string `json:"node,omitempty" jsonschema:"the node that wrote the file"`

	Status      int    `json:"status,omitempty" jsonschema:"of the HTTP response; 400 or more if the channel or the service rejected the request"`
	ContentType string `json:"content_type,omitempty"`
	Response    []byte `json:"response,omitempty" jsonschema:"the first 1 MiB of the response's body"`
	Truncated   bool   `json:"truncated,omitempty"`

	Tool *ToolResult `json:"tool,omitempty" jsonschema:"of a tool call; absent if the request was rejected before that, or the response is truncated"`
}

// SendMessage is POST /channels/{name}/send.
var SendMessage = wire.Op[wire.NameAndBody[ChannelMessage], SentMessage]{
	ID:       "sendMessage",
	Method:   http.MethodPost,
	Path:     "/channels/{name}/send",
	Role:     odb.Operator,
	Effect:   wire.Destructive, // the message is real, so it can overwrite data
	MaxBody:  wire.InputBody,
	TooLarge: "the message is larger than 10 MiB; deliver it to the channel directly",
	Timeout:  10 * time.Minute,
	Summary:  "Send a real message through an HTTP, file or topic channel. A request must pass the channel's security. A file is written to the channel's folder, and never replaces another.",
}
