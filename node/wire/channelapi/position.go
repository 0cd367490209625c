package channelapi

import (
	"net/http"

	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// PositionReset says why a SQL channel has stopped: its table has new rows behind the saved position.
type PositionReset struct {
	ID     string `json:"id" jsonschema:"pass it to the decision, which then fails if another operator was first"`
	Table  string `json:"table"`
	Saved  string `json:"saved" jsonschema:"the position up to which the channel has read"`
	FellTo string `json:"fell_to,omitempty" jsonschema:"the highest position before it rose again; absent if the table was empty"`
}

// PositionDecision says where a channel resumes after a [PositionReset].
type PositionDecision struct {
	ID   string `json:"id" jsonschema:"from the to-do list"`
	From string `json:"from" jsonschema:"start: deliver all rows of the table; saved: skip the rows up to the saved position"`
}

// ResumeConsumer is POST /consumers/{name}/resume.
var ResumeConsumer = wire.Op[wire.NameAndBody[PositionDecision], wire.None]{
	ID:      "resumeConsumer",
	Method:  http.MethodPost,
	Path:    "/consumers/{name}/resume",
	Role:    odb.Operator,
	Effect:  wire.Destructive,
	Summary: "Resume a SQL channel that has stopped because the positions in its table have restarted.",
}
