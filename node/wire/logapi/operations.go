// Package logapi declares the admin operations for the nodes' logs.
package logapi

import (
	"net/http"
	"time"

	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// Input is the input of [Logs].
type Input struct {
	Node      string    `query:"node" help:"filter by node name or ID"`
	CID       string    `query:"cid" help:"filter by correlation ID"`
	Level     string    `query:"level" help:"minimum level: debug, info, warn or error"`
	Component string    `query:"component" help:"filter by component"`
	Service   string    `query:"service" help:"filter by service"`
	Search    string    `query:"q" help:"case-insensitive text to find anywhere in the line"`
	From      time.Time `query:"from" help:"start of the time range, inclusive ({time})"`
	To        time.Time `query:"to" help:"end of the time range, exclusive ({time})"`
	Limit     int       `query:"limit" help:"maximum number of lines; default 500, at most 5000"`
	Oldest    bool      `query:"oldest" help:"return the oldest lines instead of the newest"`
	Before    string    `query:"before" help:"older from a previous response; returns the lines that precede it"`
	After     string    `query:"after" help:"cursor from a previous response; returns the lines that follow it"`
	Wait      bool      `query:"wait" help:"with after, wait up to 20 s for a new line"`
}

// Logs is GET /logs.
var Logs = wire.Op[Input, LogLines]{
	ID:      "logs",
	Method:  http.MethodGet,
	Path:    "/logs",
	Role:    odb.Support,
	Summary: "Get the most recent log lines from all responding nodes, merged in chronological order.",
}
