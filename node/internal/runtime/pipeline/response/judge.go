package response

import (
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"math"
	"net/http"

	"signalbox.internal/node/api/failure"
	"signalbox.internal/node/internal/payload/verdict"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

const (
	// defaultPause precedes the next attempt after a throttled request whose response names none, in seconds.
	defaultPause = 10
	// maxPause limits the doubling pauses between the repetitions of a request, in seconds.
	maxPause = 300
)

// reportsFailure is the [verdict.Verdict.Reason] for an error in the body of a successful response.
const reportsFailure = "the response reports a failure"

var (
	responseError      = reject.Reason{Code: "response_error", Text: "{connection}: " + reportsFailure + ": {value}", Public: reject.ByRemote}
	requestRejected    = reject.Reason{Code: "record_not_accepted", Text: "{connection}: {reason}", Public: reject.ByRemote}
	requestUnconfirmed = reject.Reason{Code: "request_unconfirmed", Text: "{connection}: {reason}", Kind: reject.Unconfirmed, Public: reject.ByRemote}
	rejectedWithStatus = reject.Reason{Code: "record_rejected_with_status", Text: "{connection}: the API returned {status}: {value}", Public: reject.ByRemote}
)

// APIFailure returns an error after which the channel or job retries. details may be nil.
func APIFailure(connection, message string, details *value.Object) *service.Error {
	return &service.Error{
		Code: service.CodeOutgoing, Status: http.StatusBadGateway, Message: connection + ": " + message,
		Details: json.RawMessage(value.Append(nil, value.Of("connection", connection).Merge(details))),
	}
}

func errorOf(run *pipeline.Run, connection string, status int, v verdict.Verdict) error {
	reason := reject.Phrase{v.Reason}
	if v.Quote != "" {
		reason = append(reason, ": ", reject.Content(v.Quote))
	}
	var details *value.Object
	switch v.Cause {
	case verdict.Rejected:
		if v.Reason == reportsFailure && v.Quote != "" {
			return responseError.New("connection", connection, "value", reject.Content(v.Quote))
		}
		if v.Reason == verdict.Returned(status) && v.Quote != "" {
			return rejectedWithStatus.New("connection", connection, "status", status, "value", reject.Content(v.Quote))
		}
		return requestRejected.New("connection", connection, "reason", reason)
	case verdict.Unconfirmed:
		return requestUnconfirmed.New("connection", connection, "reason", reason)
	case verdict.Login:
		details = value.Of("status", http.StatusUnauthorized) // a channel then uses no attempt
	case verdict.Throttled:
		details = value.Of("retry_after_ms", value.Float(1000*cmp.Or(v.Pause, defaultPause)))
	default:
	}
	failed := APIFailure(connection, reject.Show(reason, run.Confidential), details)
	if status >= http.StatusBadRequest {
		failed.Diagnosis = failure.OfStatus(status).With("connection", connection)
	}
	return failed
}

// repeatableError is a failure after which the request can be repeated at once.
type repeatableError struct {
	error
	verdict verdict.Verdict
}

// Unwrap returns the failure.
func (e *repeatableError) Unwrap() error { return e.error }

// Judge returns the verdict on a response that may be used, and an error for any other.
func Judge(run *pipeline.Run, connection string, r *Response, expected verdict.Expectation) (verdict.Verdict, error) {
	v, err := Verdict(run, r, expected)
	if err != nil || v.Reason == "" {
		return v, err
	}
	err = errorOf(run, connection, r.Status, v)
	if v.Repeatable {
		return v, &repeatableError{err, v}
	}
	return v, err
}

// Verdict returns the meaning of a response, without acting on it. It fails only if a blob cannot be read.
func Verdict(run *pipeline.Run, r *Response, expected verdict.Expectation) (verdict.Verdict, error) {
	judged := verdict.Response{Status: r.Status, Headers: r.Headers, Redirects: r.Redirects, Omitted: r.omitted, Unframed: r.Unframed}
	switch {
	case r.Blob != nil:
		if err := readEnds(run.Blobs, *r.Blob, &judged); err != nil {
			return verdict.Verdict{}, err
		}
	case r.JSON != nil:
		judged.Body = run.OriginalJSON(r.JSON)
	case r.Bytes != nil:
		judged.Body = r.Bytes
	default:
		judged.Body = []byte(r.Text)
	}
	return verdict.Judge(judged, expected), nil
}

// readEnds reads a download, or only the ends of one that is too large to be parsed.
func readEnds(blobs *service.Blobs, blob service.Blob, r *verdict.Response) error {
	content, err := blobs.Open(blob)
	if err != nil {
		return err
	}
	r.Name, r.Size = blob.Name, content.Size()
	length := r.Size
	if length > verdict.MaxExamined {
		length = 4096
	}
	r.Body, r.Tail = make([]byte, length), make([]byte, min(r.Size, 4))
	_, headErr := io.ReadFull(io.NewSectionReader(content, 0, length), r.Body)
	_, tailErr := io.ReadFull(io.NewSectionReader(content, r.Size-int64(len(r.Tail)), 4), r.Tail)
	return errors.Join(headErr, tailErr)
}

// JudgeUnread returns nil if a target's request counts as delivered although it has failed with err.
func JudgeUnread(run *pipeline.Run, connection string, err error, request verdict.Request) error {
	status := pipeline.Details(err).Get("response_status")
	if status == nil {
		return err
	}
	r := verdict.Response{Status: value.AsInt(status), Unread: verdict.Interrupted}
	if pipeline.Failure(err, service.CodeTooLarge) != nil {
		r.Unread = verdict.TooLarge
	}
	switch v := verdict.Judge(r, verdict.Expectation{Role: verdict.Target, Request: request}); {
	case v.Reason == "":
		return nil
	case v.Cause == "":
		return err
	default:
		return errorOf(run, connection, r.Status, v)
	}
}

// Repeating repeats a request that [Judge] fails: after each pause that the connection waits for, and once with a new
// access token.
func Repeating[T any](run *pipeline.Run, connection string, request func() (T, error)) (T, error) {
	isRenewed := false
	for backoff := 1.0; ; backoff = min(2*backoff, maxPause) {
		result, err := request()
		failure, ok := errors.AsType[*repeatableError](err)
		if !ok {
			return result, err
		}
		var mayRepeat bool
		if failure.verdict.Cause == verdict.Throttled {
			pause := value.Float(math.Ceil(1000 * cmp.Or(failure.verdict.Pause, backoff)))
			mayRepeat, err = report(run, "outgoing.throttled", value.Of("connection", connection, "retry_after_ms", pause))
		} else {
			mayRepeat, err = report(run, "outgoing.loginRejected", value.Of("connection", connection, "renew", !isRenewed))
			isRenewed = true
		}
		if !mayRepeat {
			return result, cmp.Or(err, failure.error)
		}
	}
}

// report passes a failure to its connection, and returns whether the request may be repeated. A preview and a package's
// test lack these operations, and must not wait.
func report(run *pipeline.Run, op string, args *value.Object) (bool, error) {
	result, err := run.Do(op, args)
	if pipeline.Failure(err, "outgoing_throttled") != nil {
		return false, err
	}
	return result == true, nil
}
