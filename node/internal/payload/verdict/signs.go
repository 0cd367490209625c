package verdict

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/library/ordered"
)

// The fields that can report an error.
var (
	successFlags = namesOf("ok success succeeded successful issuccess issuccessful")
	errorLists   = namesOf("err error errors errorlist errormessages usererrors validationerrors fault")
	errorCodes   = namesOf("errorcode errcode errno errornumber haserror haserrors iserror errorcount numerrors")
	errorTexts   = namesOf("errormessage errormsg errmsg errordescription errortext faultstring")
	statusNames  = namesOf("status stat statuscode httpstatus httpstatuscode result resultcode ack outcome")
	// stateNames can have a refusal, but are otherwise data.
	stateNames = namesOf("state statustext statusname statusmessage disposition response responsecode responsestatus requeststatus " +
		"resultstatus returncode deliverystatus sendstatus messagestatus processingstatus importstatus severity")
	// failureCounts describe the request only at the top. Further down, they are the statistics of a resource.
	failureCounts = namesOf("failed failures failedcount failurecount failedrecordcount")
	// tallies show that a number named success next to them is a count.
	tallies = namesOf("failed failures errors pending queued skipped")
)

var (
	explanations = namesOf("message messages msg reason detail details diagnostics")
	// protocolNames are the other fields that an error document can have without having data.
	protocolNames = namesOf("code type title timestamp path instance requestid traceid correlationid jsonrpc " +
		"apiversion meta metadata responsemetadata extensions warning warnings documentationurl needed provided retryafter")
	failedWords  = namesOf("error fail failed failure fatal nok partialfailure")
	successWords = namesOf("ok success warning")
	noError      = regexp.MustCompile(`(?i)^(0*|200|false|null|none|no?|n/a|ok|success|no[ _]?errors?)$`)
	fraction     = regexp.MustCompile(`(?i)^-?(\d*\.\d+(e[-+]?\d+)?|\d+e-\d+)$`)
	// errorLine matches a short text that is nothing but an error.
	errorLine = regexp.MustCompile(`(?i)^(fatal )?(error|failed|failure)($|[:!]\s*(.*))`)
)

func isErrorName(name string) bool { return errorLists[name] || errorCodes[name] || errorTexts[name] }

// describesOutcome reports whether a field is about the request instead of the data.
func describesOutcome(name string) bool {
	isDetail := explanations[name] || name == "code" || name == "severity"
	return isDetail || isErrorName(name) || successFlags[name] || statusNames[name] || strings.HasPrefix(name, "error")
}

// isInformative reports whether a value says more than that there is no error, as {"code": 0, "message": ""} does.
func isInformative(value any) bool {
	switch v := value.(type) {
	case []any:
		return slices.ContainsFunc(v, isInformative)
	case *ordered.Object:
		for key, inner := range v.All() {
			if key != "@nil" && key != "@type" && key != "__typename" && isInformative(inner) {
				return true
			}
		}
		return false
	}
	return !noError.MatchString(textOf(value))
}

// hasData reports whether an object has more than the fields of an error document.
func hasData(object *ordered.Object) bool {
	_, isRPC := object.Get("jsonrpc")
	for key, value := range object.All() {
		name := simplified(key)
		isResult := name == "result" && textOf(value) == ""
		isOwn := isResult || !describesOutcome(name) && !protocolNames[name] && (name != "id" || !isRPC)
		if isOwn && !isBlank(value) {
			return true
		}
	}
	return false
}

// signs is what the fields of one object say about the request.
type signs struct {
	denied    bool // such as ok: false
	confirmed bool // such as ok: true
	reported  bool // such as error or errors
	failed    bool // the status is a word such as error. It can also be that of a resource
	refused   bool // the status has a word such as rejected, which can likewise describe a resource
	negative  bool // the status is false, which can also be that of an inactive resource
	httpError bool // the status or code is that of an HTTP error
	explained bool // there is a message
}

// isError omits failed, which needs the object's other fields.
func (s signs) isError() bool { return s.denied || s.reported || s.httpError }

// signsOf skips the fields that isEcho accepts. That function is called only for those that would count.
func signsOf(object *ordered.Object, isEcho func(name string, value any) bool) (s signs) {
	var hasText, hasZeroCode, hasHTTPCode bool
	for key, value := range object.All() {
		name := simplified(key)
		counts := func(found bool) bool { return found && !isEcho(name, value) }
		switch {
		case successFlags[name]:
			s.denied = s.denied || counts(is(value, "false") || is(value, "0") && !hasTally(object))
			s.confirmed = s.confirmed || counts(is(value, "true"))
		case errorTexts[name]:
			hasText = hasText || counts(isInformative(value))
		case errorLists[name] && fraction.MatchString(textOf(value)): // a measurement
		case isErrorName(name):
			s.reported = s.reported || counts(isInformative(value))
			hasZeroCode = hasZeroCode || errorCodes[name] && !isBlank(value)
		case statusNames[name]:
			word, state := simplified(textOf(value)), stateOf(value)
			s.refused = s.refused || counts(isRefusal(state))
			s.failed = s.failed || counts(failedWords[word] || isRefusal(state) && state.has(requestWords))
			s.negative = s.negative || counts(is(value, "false"))
			s.httpError = s.httpError || counts(strings.Contains(name, "status") && isHTTPError(value))
			s.confirmed = s.confirmed || name == "ack" && successWords[word]
		case name == "code":
			hasHTTPCode = counts(isHTTPError(value))
		case name == "severity":
			isSevere := counts(failedWords[simplified(textOf(value))] && isDiagnostic(object))
			s.failed, s.refused = s.failed || isSevere, s.refused || isSevere
		case stateNames[name]:
			s.refused = s.refused || counts(isRefusal(stateOf(value)))
		case explanations[name] || strings.HasSuffix(name, "reason"):
			s.explained = s.explained || counts(!isBlank(value))
		}
	}
	s.reported = s.reported || hasText && !hasZeroCode // with the code 0, the text is a confirmation
	s.httpError = s.httpError || hasHTTPCode && s.explained
	return s
}

// isDiagnostic reports whether an object is a message about the request, as in FHIR, instead of a resource such as an alert.
func isDiagnostic(object *ordered.Object) bool {
	isOwn := member(object, recordIDs) != nil || member(object, statusNames) != nil
	return !isOwn && (member(object, explanations) != nil || !hasData(object))
}

func hasTally(object *ordered.Object) bool { return isInteger(member(object, tallies)) }

// stateOf returns the words of a state, and none for a longer text, which is content.
func stateOf(value any) words {
	if text := textOf(value); len(text) <= 60 {
		return wordsOf(text)
	}
	return nil
}

func noEcho(string, any) bool { return false }

func isHTTPError(value any) bool {
	status, err := strconv.Atoi(textOf(value))
	return err == nil && status >= 400 && status < 600
}

// isErrorLine reports whether a body that is neither JSON nor XML consists of an error.
func isErrorLine(text string) bool {
	if len(text) > maxQuote {
		return false
	}
	match := errorLine.FindStringSubmatch(text)
	return match != nil && (match[4] == "" || isInformative(match[4]))
}

// diagnosisOf returns the fields of an object that describe its error, as JSON.
func diagnosisOf(object *ordered.Object) string {
	var fields ordered.Object
	for key, value := range object.All() {
		if name := simplified(key); describesOutcome(name) && (name != "result" || textOf(value) != "") {
			fields.Set(key, value)
		}
	}
	return encode(&fields)
}
