package rehearse

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"signalbox.internal/node/service"
)

// integrationRun is what an integration reports instead of delivering; see integration/rehearsal.ts in the SDK.
type integrationRun struct {
	Settings json.RawMessage
	Targets  []reportedTarget
	Records  []reportedRecord  // without the skipped ones
	End      []json.RawMessage // by target: the values of the run's file or mail, or null
}

// reportedTarget says where and how a target delivers.
type reportedTarget struct {
	Name, Kind  string
	Address     string // identifies it after a rename; can be empty
	Settings    json.RawMessage
	SuccessWhen string // code
	Custom      bool   // its writer is not the SDK's
	Ordered     bool   // it writes all records to one file or mail
	Late        bool   // its values depend on the response to a write
}

// reportedRecord is a record or group that is rejected, or has a result.
type reportedRecord struct {
	ID            string // a digest of the record as it was read, or of a group's key
	Key           string // of its row in a table; only in a job
	File          string
	Line          int
	Stage, Reason string            // of its rejection
	Results       []json.RawMessage // by target: a list
}

// beginIntegration replaces integration.begin, and selects the SDK's rehearsal.
func beginIntegration(_ context.Context, o *observedCall, r request) (any, error) {
	e := o.execution
	if o.running != nil { // a mapping has invoked another integration, whose writes it may depend on
		return nil, o.stopAtWrite(r.call, r.operation, r.args)
	}
	received := e.arrival.Time
	if r.call.Message != nil {
		received = r.call.Message.Time
	}
	o.running = &integrationRun{}
	e.integrations = append(e.integrations, o.running)
	return map[string]any{"run": r.call.CID, "time": received.UTC().Format(time.RFC3339), "resumed": false, "rehearsal": true}, nil
}

// reportIntegration is integration.rehearsed, which adds a part to the running integration's report.
func reportIntegration(_ context.Context, o *observedCall, r request) (any, error) {
	text, err := o.retain(r.call, r.args)
	if err != nil {
		return nil, err
	}
	var part integrationRun
	run := o.running
	if json.Unmarshal(text, &part) != nil || run == nil {
		return nil, service.Errorf(http.StatusInternalServerError, service.CodeArguments, "%s: expected the report of a running integration", r.operation)
	}
	if part.Settings != nil {
		run.Settings, run.Targets = part.Settings, part.Targets
	}
	run.Records = append(run.Records, part.Records...)
	if part.End == nil {
		return nil, nil
	}
	run.End, o.running = part.End, nil
	if r.call.Nested() { // its caller would continue as if all partners had accepted the results
		return nil, o.stop()
	}
	return nil, nil
}
