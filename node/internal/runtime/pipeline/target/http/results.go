package http

import (
	"net/http"
	"slices"

	"signalbox.internal/node/internal/payload/verdict"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/response"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

// This file derives the outcome of each member from the response to its batch.

const checkFirst = "; check the remote system before you resend the record"

var (
	noResults = reject.Reason{
		Code: "batch_no_results",
		Text: "{connection}: the response has no results at the path batch.results: {value}" + checkFirst,
	}
	noResult       = reject.Reason{Code: "batch_result_missing", Text: "{connection}: the response has no result for this record" + checkFirst}
	severalResults = reject.Reason{Code: "batch_result_ambiguous", Text: "{connection}: the response has different results for this record" + checkFirst}
	otherCount     = reject.Reason{
		Code: "batch_result_count",
		Text: "{connection}: the number of results ({results}) is not that of the records ({records}), so they cannot be matched without batch.key" + checkFirst,
	}
	doubtful    = reject.Reason{Code: "batch_result_doubtful", Text: "{connection}: the response suggests that a record was not stored: {value}" + checkFirst}
	failedBatch = reject.Reason{Code: "batch_failed", Text: "{reason}; the rest of the batch may have been processed" + checkFirst}
)

// inDoubt rejects a member that the partner may have processed. As for a single request, later runs repeat a PUT or DELETE.
func (t *target) inDoubt(reason reject.Reason, params ...any) error {
	if t.Method != http.MethodPut && t.Method != http.MethodDelete {
		reason.Kind = reject.Unconfirmed
	}
	reason.Public = "a remote system has not confirmed the record"
	return reason.New(params...)
}

// batchResponse is the response to a batch while it is judged.
type batchResponse struct {
	*target
	run      *pipeline.Run
	response *response.Response
	request  verdict.Request
	sent     []any         // the element of each member
	fields   *value.Object // of the body, whatever the status
	refusal  *reject.Error // set if the status rejects the request

	lists    []resultList
	others   []resultList // those that were found, but belong to no member
	doubted  bool         // a result casts doubt on its member
	outcomes []pipeline.Outcome
	// The indexes of the members by their result. The unnamed ones have none; an ambiguous one is in no list.
	passed, failed, unnamed []int
}

// judgeBatch returns the outcome of each member, or an error that applies to all.
func (t *target) judgeBatch(run *pipeline.Run, r *response.Response, request verdict.Request, members []any) ([]pipeline.Outcome, error) {
	b := &batchResponse{target: t, run: run, response: r, request: request, outcomes: make([]pipeline.Outcome, len(members))}
	for _, member := range members {
		b.sent = append(b.sent, t.Batch.elementOf(member))
	}
	if err := b.readBody(); err != nil {
		return nil, err
	}
	b.matchLists()
	if err := b.judgeResults(); err != nil {
		return nil, err
	}
	switch {
	case b.refusal != nil:
		return b.outcomes, b.judgeRefusal()
	case t.Batch.Results == nil && len(b.failed) == 0 && !b.doubted && !b.omitsMembers():
		return b.judgeWhole()
	case len(b.lists) == 0:
		if _, err := t.Check(run, r, request); err != nil {
			return nil, err
		}
		return nil, t.inDoubt(noResults, "connection", t.Connection, "value", reject.Content(value.Prefix(value.JSON(b.fields), 300)))
	}
	return b.outcomes, b.judgeRest()
}

// readBody fails unless the status is a success, or rejects the content of the request.
func (b *batchResponse) readBody() error {
	lenient := b.request
	lenient.AcceptErrors = true
	v, err := response.Judge(b.run, b.Connection, b.response, verdict.Expectation{Role: verdict.Target, Request: lenient})
	readable := *b.response
	if v.Cause == verdict.Rejected && readable.Status/100 == 4 {
		b.refusal, err, readable.Status = reject.As(err), nil, http.StatusOK
	}
	if v.Document == "" {
		v.Document = string(verdict.ListOfLines([]byte(readable.Text)))
	}
	b.fields = fieldsOf(&readable, v.Document).Without("$status", "$location", "$location_id")
	return err
}

// matchLists searches for the results unless the settings name them, or say how to judge the whole response.
func (b *batchResponse) matchLists() {
	if b.Batch.Results == nil {
		if b.refusal != nil || b.usesDefaults() {
			found := b.Batch.findLists(b.fields, nil, b.sent)
			b.lists = slices.DeleteFunc(slices.Clone(found), func(l resultList) bool { return l.own == nil })
			b.others = slices.DeleteFunc(found, func(l resultList) bool { return l.own != nil })
		}
		return
	}
	l := resultList{path: b.Batch.Results, elements: ResultsIn(b.fields, b.Batch.Results)}
	if len(l.elements) == 0 {
		return
	}
	b.Batch.match(&l, b.sent, true)
	b.lists = []resultList{l}
	if l.foreign > 0 {
		fields := value.Of("connection", b.Connection, "results", l.foreign)
		_ = b.run.Warn("the response to a batch has results whose key was not sent", fields) //nolint:errcheck // the outcomes must not be lost
	}
}

// resultOf returns the result of a member and its list, or why it has none. An entry in a list of failures prevails.
func (b *batchResponse) resultOf(i int) (result any, list *resultList, _ error) {
	var own []any
	for j, l := range b.lists {
		switch {
		case l.own == nil && b.Batch.Key == nil:
			return nil, nil, b.inDoubt(otherCount, "connection", b.Connection, "results", len(l.elements), "records", len(b.sent))
		case l.own == nil, len(l.own[i]) == 0:
		case l.hasFailures() && l.own[i][0] != nil:
			return value.Of("error", l.own[i][0]), &l, nil
		default:
			own, list = append(own, l.own[i]...), &b.lists[j]
		}
	}
	switch {
	case len(own) == 0 || value.IsMissing(own[0]):
		return nil, list, b.inDoubt(noResult, "connection", b.Connection)
	case slices.ContainsFunc(own[1:], func(other any) bool { return value.JSON(other) != value.JSON(own[0]) }):
		return nil, list, b.inDoubt(severalResults, "connection", b.Connection)
	}
	return own[0], list, nil
}

// judgeResults gives each member the outcome of its own result.
func (b *batchResponse) judgeResults() error {
	for i := range b.sent {
		result, list, err := b.resultOf(i)
		if err != nil {
			b.outcomes[i].Err = err
			if list == nil {
				b.unnamed = append(b.unnamed, i)
			}
			continue
		}
		fields, err := b.judgeResult(i, result)
		switch {
		case err == nil:
			b.passed = append(b.passed, i)
		case reject.Is(err) || pipeline.Failure(err, service.CodeOutgoing) != nil:
			b.failed = append(b.failed, i)
		default:
			return err // the condition has failed, not the member
		}
		if err == nil && b.refusal != nil && !b.showsStored(i, result, list) {
			err = b.inDoubt(failedBatch, "reason", b.refusal)
		}
		if err == nil && b.castsDoubt(result, b.sent[i], b.singlesOut(*list)) {
			b.doubted, err = true, b.doubtOf(result)
		}
		b.outcomes[i] = pipeline.Outcome{Response: fields, Err: err}
	}
	return nil
}

// castsDoubt is false if the settings say how to judge a result.
func (b *batchResponse) castsDoubt(result, sent any, isSingledOut bool) bool {
	return b.usesDefaults() && verdict.CastsDoubt(value.Append(nil, result), value.Append(nil, sent), isSingledOut)
}

func (b *batchResponse) usesDefaults() bool { return b.SuccessWhen == nil && !b.AcceptsErrors() }

// confirms reports whether the name of a list says that it has the stored records.
func (b *batchResponse) confirms(l resultList) bool {
	return b.Batch.Results != nil || b.Batch.isOutcome(l) || verdict.NamesEffect(l.name())
}

func (b *batchResponse) singlesOut(l resultList) bool {
	return !b.confirms(l) && len(l.elements) < len(b.sent)
}

func (b *batchResponse) doubtOf(result any) error {
	return b.inDoubt(doubtful, "connection", b.Connection, "value", reject.Content(value.Prefix(value.JSON(result), 300)))
}

// omitsMembers reports whether a list of the stored records lacks some that no other list has.
func (b *batchResponse) omitsMembers() bool {
	return len(b.unnamed) > 0 && slices.ContainsFunc(b.lists, b.confirms)
}

// doubtOfAll returns an error if a count, or a list that names no member, suggests that one has failed.
func (b *batchResponse) doubtOfAll() error {
	isConfirmed := slices.ContainsFunc(b.lists, b.confirms)
	if b.usesDefaults() && !isConfirmed && verdict.CountsFewer(value.Append(nil, b.fields), len(b.sent)) {
		return b.doubtOf(b.fields)
	}
	for _, l := range b.others {
		for _, element := range l.elements {
			if l.hasFailures() && verdict.IsInformative(value.Append(nil, element)) || b.Batch.isOutcome(l) && b.castsDoubt(element, b.sent, false) {
				return b.doubtOf(element)
			}
		}
	}
	return nil
}

// judgeResult applies the target's settings to a result only if they name its list. Otherwise they describe the whole response.
func (b *batchResponse) judgeResult(i int, result any) (any, error) {
	request := verdict.Request{Method: b.Method, Sent: value.Append(nil, b.sent[i]), InBatch: true}
	if b.Batch.Results != nil {
		return b.judge(b.run, b.partOf(result), request)
	}
	_, err := b.Check(b.run, b.partOf(result), request)
	return b.wholeFields(), err
}

func (b *batchResponse) wholeFields() any {
	if !b.ReturnsResponse {
		return nil
	}
	return response.FieldsOf(b.fields, b.response.Status, b.response.Headers["location"])
}

// showsStored reports whether a result outweighs a rejecting status. One that merely has no error may have been rolled back.
func (b *batchResponse) showsStored(i int, result any, list *resultList) bool {
	meetsCondition := b.SuccessWhen != nil && b.Batch.Results != nil
	return meetsCondition || verdict.NamesEffect(list.name()) || verdict.ShowsStored(value.Append(nil, result), value.Append(nil, b.sent[i]))
}

// judgeWhole applies a successful response without failed results to each member.
func (b *batchResponse) judgeWhole() ([]pipeline.Outcome, error) {
	fields, err := b.judge(b.run, b.response, b.request)
	if len(b.sent) > 1 && reject.IsKind(err, reject.Plain) {
		err = b.inDoubt(failedBatch, "reason", reject.As(err))
	}
	if err == nil {
		err = b.doubtOfAll()
	}
	return slices.Repeat([]pipeline.Outcome{{Response: fields}}, len(b.sent)), err
}

// judgeRefusal handles a rejecting status. Unless the body suggests otherwise, the request had no effect.
func (b *batchResponse) judgeRefusal() error {
	hasResults := len(b.passed) > 0 && (len(b.failed) > 0 || b.Batch.Results != nil)
	switch {
	case len(b.sent) == 1 && len(b.failed) == 0:
		return b.refusal
	case !hasResults && !verdict.ShowsEffect(value.Append(nil, b.fields), b.request.Sent):
		b.shareRefusal()
		return nil
	case len(b.failed) == 0: // no result explains the status
		return b.inDoubt(failedBatch, "reason", b.refusal)
	}
	return b.judgeRest()
}

// shareRefusal gives the refusal to the members without an error of their own.
func (b *batchResponse) shareRefusal() {
	shared := pipeline.Outcome{Err: b.refusal, IsShared: true}
	if b.response.Status == http.StatusConflict { // as while the same Idempotency-Key is being processed
		shared.IfRepeated = b.inDoubt(failedBatch, "reason", b.refusal)
	}
	for i := range b.outcomes {
		if !slices.Contains(b.failed, i) {
			b.outcomes[i] = shared
		}
	}
}

// judgeRest judges the response without its results. It can confirm the members that have none, or report an error that
// may have undone the successful ones.
func (b *batchResponse) judgeRest() error {
	var rest any = b.fields
	for _, l := range b.lists {
		rest = replaced(rest, l.path, nil)
	}
	listsOnlyFailures := len(b.passed) == 0 && len(b.failed)+len(b.unnamed) == len(b.sent)
	if listsOnlyFailures && len(b.failed) > 0 && verdict.ConfirmsOthers(b.response.Status, value.Append(nil, rest), len(b.unnamed)) {
		for _, i := range b.unnamed {
			b.outcomes[i] = pipeline.Outcome{Response: b.wholeFields()}
		}
	}
	request := b.request
	request.InBatch, request.FailedResults = true, len(b.failed)
	_, err := b.Check(b.run, b.partOf(rest), request)
	if !reject.Is(err) {
		return err
	}
	for i := range b.outcomes {
		if b.outcomes[i].Err == nil {
			b.outcomes[i] = pipeline.Outcome{Err: b.inDoubt(failedBatch, "reason", reject.As(err))}
		}
	}
	return nil
}

// partOf returns a successful response whose body is a part of this one's.
func (b *batchResponse) partOf(body any) *response.Response {
	part := &response.Response{Status: b.response.Status}
	if b.refusal != nil {
		part.Status = http.StatusOK
	}
	if pause, ok := b.response.Headers["retry-after"]; ok {
		part.Headers = map[string]string{"retry-after": pause}
	}
	if part.Text, part.HasText = body.(string); !part.HasText {
		part.JSON = body
	}
	return part
}
