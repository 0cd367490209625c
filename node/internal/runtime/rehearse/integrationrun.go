package rehearse

import (
	"context"
	"encoding/json"
	"net/http"

	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/rehearsalapi"
)

// integrationRun is what an integration reports instead of delivering; see [store.Begun.Rehearsal].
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
	Custom      bool   // a script delivers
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

// rehearsalStore is the [store.Provider] of a rehearsal.
func rehearsalStore(ctx context.Context, c *service.Call) store.Store {
	o := callOf(ctx)
	return store.Transient{OnBegin: func(store.Start) (store.Begun, error) {
		return o.whileRunning(func() (store.Begun, error) { return o.beginIntegration(c) })
	}}
}

func (o *observedCall) beginIntegration(c *service.Call) (store.Begun, error) {
	if o.running != nil { // a mapping has invoked another integration, whose writes it may depend on
		return store.Begun{}, o.skip(rehearsalapi.ReasonOperation, "integration.begin")
	}
	e := o.execution
	o.running = &integrationRun{}
	e.integrations = append(e.integrations, o.running)
	report := func(part *value.Object) error {
		_, err := o.whileRunning(func() (any, error) { return nil, o.reportIntegration(c, part) })
		return err
	}
	return store.Begun{Run: c.CID, Time: timeOf(c, e.arrival.Time), Rehearsal: report}, nil
}

// reportIntegration adds a part to the running integration's report.
func (o *observedCall) reportIntegration(c *service.Call, reported *value.Object) error {
	text, err := o.retain(c, value.Append(nil, reported))
	if err != nil {
		return err
	}
	var part integrationRun
	run := o.running
	if json.Unmarshal(text, &part) != nil || run == nil {
		return service.Errorf(http.StatusInternalServerError, service.CodeArguments, "expected the report of a running integration")
	}
	if part.Settings != nil {
		run.Settings, run.Targets = part.Settings, part.Targets
	}
	run.Records = append(run.Records, part.Records...)
	if part.End == nil {
		return nil
	}
	run.End, o.running = part.End, nil
	if c.Nested() { // its caller would continue as if all partners had accepted the results
		return o.stop()
	}
	return nil
}
