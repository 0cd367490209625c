package mcp

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/internal/runtime/workflow"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

// The codes of tool errors that the node itself gives.
const (
	codeUnknownTool    = "tool.not_found"         // 404
	codeUnavailable    = "tool.unavailable"       // 503: nothing was executed
	codeAnonymous      = "tool.caller_unknown"    // 403
	codeOtherArguments = "tool.request_id_reused" // 409
	codeRunning        = "tool.running"           // 409
	codeUnknownOutcome = "tool.outcome_unknown"   // 409
	codeNoResult       = "tool.no_result"         // 409: it has completed
	codeNotResent      = "tool.not_resent"        // 409
	codeInvalidResult  = "tool.invalid_result"    // 500: it has completed
	codeUnknownRun     = "tool.run_not_found"     // 404
	codeErrorStatus    = "error_status"           // the service has set a status of 400 or above
)

// maxErrorText limits what an agent reads of an error, in bytes.
const maxErrorText = 8 << 10

const partlyDone = "The call may already have written data. Do not repeat it under another request_id."

const doNotRepeat = "It may have taken effect, and an operator will check that. Do not repeat it under another request_id; repeat it later with the same one."

// outcome is how a tool call has ended.
type outcome struct {
	output []byte         // JSON; nil after a failure
	err    *service.Error // for operators
	text   string         // what the agent reads of err
}

// rejection returns the outcome of a call for which the node has an explanation that the agent may read.
func rejection(status int, code, format string, args ...any) outcome {
	err := service.Errorf(status, code, format, args...)
	return outcome{err: err, text: code + ": " + err.Message}
}

func unavailable(cause error) outcome {
	o := rejection(http.StatusServiceUnavailable, codeUnavailable, "the tool is unavailable, so this attempt did nothing; try again later with the same arguments")
	o.err.Cause = cause
	return o
}

// outcomeOf interprets what the invoker has returned for c.
func outcomeOf(c *service.Call, t *Tool, output []byte, err error) outcome {
	if err != nil {
		e := service.AsError(err)
		return outcome{err: e, text: explain(c, t, e)}
	}
	if isEmptySuccess(&c.Reply) {
		return outcome{output: t.emptyResult()}
	}
	if c.Reply.Raw != nil {
		output = replyValue(&c.Reply)
	}
	if len(output) == 0 {
		output = []byte("null")
	}
	if status := c.Reply.Status; status >= http.StatusBadRequest {
		e := service.Errorf(status, codeErrorStatus, "the service responded with status %d", status)
		e.Details = json.RawMessage(output)
		return outcome{err: e, text: explain(c, t, e)}
	}
	return outcome{output: output}
}

// replyValue converts the body that a service has set itself to JSON.
func replyValue(r *service.Reply) []byte {
	switch {
	case !utf8.Valid(r.Raw):
		text, _ := json.Marshal(object{"content_type": r.ContentType, "base64": r.Raw}) //nolint:errcheck // plain values
		return text
	case strings.Contains(r.ContentType, "json") && json.Valid(r.Raw):
		return r.Raw
	}
	return ordered.AppendText(nil, string(r.Raw))
}

// explain returns what an agent may read of an error.
func explain(c *service.Call, t *Tool, e *service.Error) string {
	faults, fromValidation := e.Details.(odb.Faults)
	switch {
	case fromValidation && e.Code == service.CodeInvalid && !c.Begun():
		return e.Code + ": " + describeFaults(t, faults) + e.Omitted()
	case e.Code == service.CodeInvalid && t.validatesInput && !fromValidation: // such as by a pydantic model
	case fromValidation, e.Cause != nil, e.Unconfirmed(), !isReadable(e.HTTPStatus(), e.Code):
		return opaque(e.Code, c.CID)
	}
	text := e.Code + ": " + e.CallerMessage()
	if details, err := json.Marshal(e.Details); err == nil && e.Details != nil && !strings.HasPrefix(e.Code, "workflow.") {
		text += "\n" + string(details)
	}
	return textlimit.Bytes(text, maxErrorText)
}

func opaque(code, cid string) string {
	return fmt.Sprintf("%s: the call failed (correlation ID %s)", textlimit.Prefix(code, odb.MaxName), cid)
}

// isReadable reports whether an error is a rejection that is meant for the caller. The node's own errors can name
// connections, hosts and other services.
func isReadable(status int, code string) bool {
	if status/100 != 4 {
		return false
	}
	if code == workflow.CodeApprovalRequired || code == workflow.CodeRunTaken {
		return true
	}
	isOwn := func(prefix string) bool { return strings.HasPrefix(code, prefix) }
	// Once the service runs, invalid input is that of a service that it invokes.
	own := []string{service.CodeInvalid, service.CodeNotFound, service.CodeCanceled, service.CodeTooLarge, service.CodeSQL, service.CodeInternal, ""}
	return !slices.Contains(own, code) && !slices.ContainsFunc(strings.Fields("outgoing_ blob_ once. lock. kv. cache. secret. topic. workflow."), isOwn)
}

func describeFaults(t *Tool, faults odb.Faults) string {
	var lines []string
	for _, f := range faults {
		pointer := f.Pointer
		if t.wrapsInput {
			pointer = "/" + inputName + pointer
		}
		lines = append(lines, t.aliases.describeFault(pointer, f.Message))
	}
	return textlimit.Bytes(strings.Join(lines, "; "), maxErrorText)
}

// structure returns an output as structured content.
func (t *Tool) structure(output []byte) []byte {
	if t.wrapsOutput || !isObject(output) {
		return slices.Concat([]byte(`{"`+resultName+`":`), output, []byte("}"))
	}
	return output
}

// checkResult replaces a result that violates the tool's output schema. A client would reject it with an error that
// no operator sees, and that invites the agent to repeat the effect.
func (o outcome) checkResult(c *service.Call, t *Tool) outcome {
	if o.err != nil || t.output == nil {
		return o
	}
	violations := t.output.Violations(t.structure(o.output))
	if len(violations) == 0 {
		return o
	}
	first := violations[0]
	err := service.Errorf(http.StatusInternalServerError, codeInvalidResult,
		"the service has succeeded, but its result violates its output type (%s %s); correct the service or the type", first.Pointer(), first.Message)
	text := fmt.Sprintf("%s: the call has succeeded, but its result cannot be shown (correlation ID %s). Do not repeat it under another request_id.", err.Code, c.CID)
	return outcome{err: err, text: text}
}

// CheckSettledResult returns an error if an agent could not read the result that an operator gives for a call of
// a service. It accepts any result for a service that does not exist.
func CheckSettledResult(services Services, name string, result []byte) error {
	info, exists := services.Get(name)
	t, err := describe(odb.MCPTool{Service: name}, info.Spec)
	if !exists || err != nil || t.OutputSchema == nil {
		return nil //nolint:nilerr // a service that cannot be a tool has no schema for agents
	}
	validator, err := service.NewValidator(t.OutputSchema)
	if err != nil {
		return err
	}
	violations := validator.Violations(t.structure(result))
	if len(violations) == 0 {
		return nil
	}
	pointer := violations[0].Pointer()
	if t.wrapsOutput {
		pointer = strings.TrimPrefix(pointer, "/"+resultName)
	}
	return errors.New(strings.TrimSpace(pointer + " " + violations[0].Message))
}

// appendResult appends the members of a CallToolResult. Clients that ignore structured content read the same JSON
// as text.
func (o outcome) appendResult(dst []byte, t *Tool) []byte {
	dst = append(dst, `"content":[{"type":"text","text":`...)
	if o.err != nil {
		return append(ordered.AppendText(dst, o.text), `}],"isError":true`...)
	}
	structured := t.structure(o.output)
	dst = append(ordered.AppendText(dst, string(structured)), `}],"structuredContent":`...)
	return append(dst, structured...)
}

// record completes the exchange of a call, for which the service may not have run.
func (o outcome) record(c *service.Call) {
	e := c.Exchange
	if e == nil {
		return
	}
	if e.Service == "" && c.Service != "" {
		e.Service, e.Input, e.Output = c.Service, c.Input, o.output
		e.Status = o.status()
	}
	if e.Fault.Code == "" {
		e.Fault = o.err.Fault()
	}
}

// status returns the HTTP status under which the outcome is logged and counted.
func (o outcome) status() int {
	if o.err != nil {
		return o.err.HTTPStatus()
	}
	return http.StatusOK
}

func isObject(value []byte) bool {
	for _, b := range value {
		if b > ' ' {
			return b == '{'
		}
	}
	return false
}
