// Package editor makes the decisions behind the integration editor: it proposes settings and fields, previews a
// model by running it, and computes what saving changes. It stores nothing.
package editor

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/rehearse"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Trials runs undeployed code; *trial.Runner implements it.
type Trials interface {
	PreviewIntegration(ctx context.Context, p rehearse.IntegrationPreview) (rehearse.SampleResult, error)
	Query(ctx context.Context, connection, sql string, params map[string]any, rows any) error
	Read(ctx context.Context, connection, sql string, params map[string]any, rows any) error
}

// Editor handles one request. Its methods may modify their arguments. A failure that the user can correct is part of
// the result, because the editor shows it together with the rest.
type Editor struct {
	Snapshot *odb.Snapshot
	Trials   Trials
	OnRead   func(connection string) // called before a preview reads data from a connection

	columnTypes bool // a query returns its column types instead of its rows
}

// reason returns the text of a failure, or "" for nil.
func reason(err error) string {
	if failure, ok := errors.AsType[*service.Error](err); ok {
		return failure.Message
	}
	if err != nil {
		return err.Error()
	}
	return ""
}

// toJSON encodes a value that was decoded from JSON.
func toJSON(value any) json.RawMessage {
	text, _ := json.Marshal(value) //nolint:errcheck,errchkjson // such a value always has a JSON form
	return text
}

func clone(m model.Model) (copied model.Model) {
	_ = json.Unmarshal(toJSON(m), &copied) // it was just encoded
	return copied
}

func invalid(format string, args ...any) error {
	return odb.Faults{{Message: fmt.Sprintf(format, args...)}}.Err("read", "the request body")
}
