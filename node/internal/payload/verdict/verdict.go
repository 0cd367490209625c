// Package verdict decides whether a partner's response is complete, partial or an error. [Judge] is the only place
// that does so, for the sources, lookups, downloads and targets of integrations, for the input of a mirror,
// and for the editor's sample.
//
// Partners name the same facts differently, so the package compares names in lowercase and without punctuation.
// To support another form, add it to the examples in the tests, and extend a list of names or words.
package verdict

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
)

// Role is the purpose of a request.
type Role string

// The roles.
const (
	Source   Role = "source"   // a page of records
	Lookup   Role = "lookup"   // the matches of a key
	Download Role = "download" // a file
	Target   Role = "target"   // the result of a write, by HTTP or SOAP
	Input    Role = "input"    // the file or payload of a mirror, of which only the body counts
)

// Response is what a partner has returned.
type Response struct {
	Status    int               `json:"status"`
	Headers   map[string]string `json:"headers"` // by name in lowercase
	Redirects []Redirect        `json:"redirects"`
	Body      []byte            `json:"-"` // of a download, up to [MaxExamined] bytes

	// Unread is set if a target has only the status of its response.
	Unread Unread `json:"unread"`

	// Omitted is the number of records that the caller has removed from the list in Body, to avoid copying them.
	Omitted int `json:"omitted"`

	// The remaining fields describe a download.
	Name     string `json:"-"`        // that the server has given it
	Size     int64  `json:"-"`        // of the whole content
	Tail     []byte `json:"-"`        // its last four bytes
	Unframed bool   `json:"unframed"` // only the closed connection has marked its end
}

// Redirect is a redirect that was followed, with the method of the next request.
type Redirect struct {
	Status   int    `json:"status"`
	Method   string `json:"method"`
	Location string `json:"location"`
}

// Expectation is what the caller knows about the request.
type Expectation struct {
	Role         Role     `json:"role"`
	Records      []string `json:"records"`      // the names that lead to the outermost list of records
	Mirror       bool     `json:"mirror"`       // rows are removed if the input lacks them, so there can be a [Verdict.Doubt]
	AllowPartial bool     `json:"allowPartial"` // a partial response gets no [Verdict.Reason]

	Page    *Page   `json:"page"` // nil if the caller requests no further pages
	Match   Match   `json:"match"`
	File    File    `json:"file"`
	Request Request `json:"request"`
}

// Page describes a request of a source with paging.
type Page struct {
	Numbered  bool     `json:"numbered"`  // by page number or offset, so a deletion shifts the later pages
	KnowsNext bool     `json:"knowsNext"` // the paging has found a next page, so other cursors mean nothing
	Skips     bool     `json:"skips"`     // the paging starts after the first page, so it cannot reach a total
	Read      Progress `json:"read"`      // from the verdict on the previous page
}

// Progress is what the pages so far have contained and announced.
type Progress struct {
	Records int     `json:"records"`
	Pages   int     `json:"pages"`
	Totals  []Total `json:"totals,omitempty"` // of the last page with records

	// Reached is set if the pages have exactly one of those totals, so a page that repeats is the end of the list.
	Reached bool `json:"reached,omitempty"`

	Doubts Doubts `json:"doubts,omitzero"`
}

// Total is a number of records or pages that a response announces.
type Total struct {
	Field   string `json:"field"`
	Value   int    `json:"value"`
	OfPages bool   `json:"ofPages"`
	Read    int    `json:"read"` // the records or pages of that response
}

// Match describes a lookup.
type Match struct {
	Fields []string `json:"fields"` // those that are used
	First  bool     `json:"first"`  // the first of several matches is sufficient
	All    bool     `json:"all"`    // every match is needed
}

// File describes a download.
type File struct {
	Format      string   `json:"format"`
	Path        string   `json:"path"`        // that was requested
	Extensions  []string `json:"extensions"`  // of the names under which targets store the content
	Unpacked    bool     `json:"unpacked"`    // the entries of an archive are read
	FixedLength bool     `json:"fixedLength"` // its records have no line ends
}

// Request describes the request of a target.
type Request struct {
	Method        string          `json:"method"`
	Sent          json.RawMessage `json:"sent"`          // its values, which the response may echo
	NamesResource bool            `json:"namesResource"` // its URL has values of the record
	OwnLogin      bool            `json:"ownLogin"`      // its Authorization header is not the connection's
	AcceptErrors  bool            `json:"acceptErrors"`  // only the status counts
	Unmet         bool            `json:"unmet"`         // the response does not meet the user's condition
	HasCondition  bool            `json:"hasCondition"`  // the user has set one
	IsReturned    bool            `json:"isReturned"`    // later targets use the response

	// InBatch means that the body is one result of a batch, or the rest of its response. That may count the FailedResults.
	InBatch       bool `json:"inBatch"`
	FailedResults int  `json:"failedResults"`
}

// State is the outcome of a request.
type State string

// The states.
const (
	Complete State = "complete"
	Partial  State = "partial"
	Failed   State = "error"
)

// Cause tells the caller how to react to an error. Without one, the attempt fails and is retried.
type Cause string

// The causes.
const (
	Rejected  Cause = "rejected"  // the record is at fault
	Login     Cause = "login"     // the credentials are, so a message can wait for new ones
	Forbidden Cause = "forbidden" // likewise, but it can concern one record
	Throttled Cause = "throttled" // or temporarily unavailable

	// Unconfirmed rejects a record whose request may have had its effect. Only an operator may repeat it.
	Unconfirmed Cause = "unconfirmed"
)

// Verdict is the meaning of a response.
type Verdict struct {
	State State `json:"state"`

	// Reason is set if the caller must not use the response. It has no content of the response; Quote has.
	Reason string `json:"reason,omitempty"`
	Quote  string `json:"quote,omitempty"`
	Cause  Cause  `json:"cause,omitempty"`

	// Repeatable is set if the body reports a temporary failure of the whole request, which the connection has not seen.
	Repeatable bool    `json:"repeatable,omitempty"`
	Pause      float64 `json:"pause,omitempty"` // in seconds, if the response names one

	// Document replaces the body of a target's response, which has a script's notices around it.
	Document string `json:"document,omitempty"`

	// Doubt is an uncertain sign that records are missing, if this page is the last. A mirror then asks before it removes rows.
	Doubt string `json:"doubt,omitempty"`

	Empty bool     `json:"empty,omitempty"` // it has no records, and its body must not be read
	More  string   `json:"more,omitempty"`  // the evidence of further pages
	Link  string   `json:"link,omitempty"`  // the URL of the next page, from the Link header or a list of links
	Read  Progress `json:"read,omitzero"`   // including this page

	// Exhausted is set for an empty page after the stated total. The list ends there, also if the page names a next one.
	Exhausted bool `json:"exhausted,omitempty"`
}

// Judge returns the meaning of a response. It accepts any input, and has no effect.
func Judge(r Response, e Expectation) Verdict {
	if e.Role == Target {
		return judgeWrite(r, e.Request)
	}
	switch {
	case e.Role == Input:
		return judgeInput(r, e)
	case e.Role == Lookup && (r.Status == http.StatusNotFound || r.Status == http.StatusGone):
		return Verdict{State: Complete, Empty: true}
	case e.Role == Lookup && (r.Status == http.StatusBadRequest || r.Status == http.StatusRequestURITooLong || r.Status == http.StatusUnprocessableEntity):
		return rejection(r)
	case r.Status == http.StatusNotFound && e.Page != nil && e.Page.Read.Pages > 0:
		return failure("the API returned 404; check request.paging")
	case !isSuccess(r.Status):
		return statusFailure(r.Status, false)
	case e.Role == Download:
		return judgeFile(r, e)
	}
	return judgeList(r, e, parse(r.Body))
}

func isSuccess(status int) bool { return status >= 200 && status < 300 }

func failure(format string, args ...any) Verdict {
	return Verdict{State: Failed, Reason: fmt.Sprintf(format, args...)}
}

var statusAdvice = map[int]string{
	http.StatusUnauthorized:    "; check the connection's credentials",
	http.StatusForbidden:       "; check the connection's credentials and their permissions",
	http.StatusNotFound:        "; check the connection's URL and the path",
	http.StatusTooManyRequests: "; set wait_throttled or rate_limit on the connection",
}

// statusFailure omits the body, which can describe the credentials or the server.
func statusFailure(status int, ownLogin bool) Verdict {
	v := failure("the API returned %d%s", status, statusAdvice[status])
	if status >= 300 && status < 400 {
		v.Reason += "; correct the URL, or set follow_redirects on the connection"
	}
	if status == http.StatusUnauthorized && !ownLogin { // waiting does not correct a token from the record
		v.Cause = Login
	}
	return v
}

// rejection returns the verdict on a status that blames the content of the request.
func rejection(r Response) Verdict {
	v := failure("%s", Returned(r.Status))
	v.Cause, v.Quote = Rejected, excerpt(string(r.Body))
	return v
}

// Returned is the [Verdict.Reason] of a request that is rejected for its status alone.
func Returned(status int) string { return "the API returned " + strconv.Itoa(status) }
