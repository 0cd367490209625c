package verdict

import (
	"cmp"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"

	"signalbox.internal/node/library/ordered"
)

// The fields and headers that describe further pages.
var (
	moreFlags    = regexp.MustCompile(`^((has)?more(items|pages|records|results)?|hasnext(page)?|(is)?truncated)$`)
	lastFlags    = regexp.MustCompile(`^(is)?last(page)?$`)
	recordTotals = regexp.MustCompile(`^(total(count|elements|entries|hits|items|records|results|rows|size)?|(odata)?count|numfound)$`)
	pageTotals   = regexp.MustCompile(`^((total|num)?pages|(total)?pagecount|lastpage)$`)
	nextFields   = regexp.MustCompile(`^((odata)?next(page|records)?(after|cursor|href|link|offset|token|uri|url)?|cursor|continuation(token)?)$`)
	certainNames = regexp.MustCompile(`^(has(more|next)(items|pages?|records|results)?|(odata)?next(page|records)?(cursor|link|token|url))$`)
	headerPrefix = regexp.MustCompile(`^x-?(wp|pagination|paging)?`)
	digits       = regexp.MustCompile(`^-?\d*$`)

	// xmlAttributes are those of an empty resumption token, which ends its list.
	xmlAttributes = namesOf("completelistsize")

	// partialFlags say that records are missing, and that no further page has them.
	partialFlags = namesOf("partial ispartial partialresult partialresults incomplete incompleteresults incompletesearch timedout")
)

func describesPages(name string) bool {
	isName := func(names *regexp.Regexp) bool { return names.MatchString(name) }
	return name == "limit" || name == "previous" || partialFlags[name] ||
		slices.ContainsFunc([]*regexp.Regexp{moreFlags, lastFlags, recordTotals, pageTotals, nextFields}, isName)
}

// judgeList judges a response with records.
func judgeList(r Response, e Expectation, d document) Verdict {
	certain := e
	certain.Mirror = false
	v := envelopeOf(r, certain, d)
	if e.Mirror {
		v.dropUncertainCount()
	}
	reported := v.reportedError()
	switch {
	case reported != nil && !v.hasData:
		return apiError(r, diagnosisOf(reported))
	case r.Status == http.StatusAccepted && !v.hasData:
		return failure("the API returned 202, so the result is not ready; request it later")
	}
	page := cmp.Or(e.Page, &Page{})
	out := Verdict{State: Complete, Link: v.link, Read: v.progress(page.Read), More: v.more(r, *page)}
	out.Exhausted = v.isExhausted(page.Read)
	flaw, quote := cmp.Or(v.partialFlag(), v.change(*page, e.Mirror)), ""
	if reported != nil {
		flaw, quote = "the API reported an error in addition to its records", excerpt(diagnosisOf(reported))
	}
	if e.Mirror {
		out.Doubt, out.Read.Doubts = envelopeOf(r, e, d).doubt(r, *page, out.Exhausted || v.hasReadTotal(page.Read))
	}
	if flaw != "" || out.More != "" || out.Doubt != "" {
		out.State = Partial
	}
	switch {
	case e.AllowPartial:
	case flaw != "":
		out.Reason, out.Quote = fmt.Sprintf("the list is incomplete, so nothing was used; %s: %s", remedy(e, "run it again"), flaw), quote
	case out.More == "" || e.Page != nil:
	case e.Role == Source || e.Match.All:
		out.Reason = fmt.Sprintf("the list is incomplete: the request has no paging, but %s; %s", out.More, remedy(e, "set request.paging"))
	case e.Role == Download:
		out.Reason = fmt.Sprintf("the download is incomplete: %s, and paging needs JSON; %s", out.More, remedy(e, "request all records at once"))
	case !v.decidesMatch():
		out.Reason = fmt.Sprintf("the list is incomplete: a lookup reads one page, but %s; %s", out.More, remedy(e, "request a larger page"))
	}
	return out
}

func remedy(e Expectation, first string) string {
	if e.Mirror {
		return first + ", because a mirror needs a complete input"
	}
	return first + ", or set request.allow_partial to accept this"
}

func apiError(r Response, diagnosis string) Verdict {
	v, ok := temporaryFailure(r, diagnosis, false)
	if !ok {
		v = failure("the API reported an error")
		v.Quote = excerpt(diagnosis)
	}
	return v
}

// decidesMatch reports whether further pages cannot change the result of a lookup.
func (v *envelope) decidesMatch() bool { return v.size > 1 || v.size == 1 && v.Match.First }

// reportedError returns the object around the records that reports an error, if any.
func (v *envelope) reportedError() *ordered.Object {
	for _, object := range v.objects {
		s := signsOf(object, noEcho)
		if s.isError() || s.failed && !isResource(object) {
			return object
		}
	}
	return nil
}

func (v *envelope) find(matches func(field) bool) (field, bool) {
	if i := slices.IndexFunc(v.fields, matches); i >= 0 {
		return v.fields[i], true
	}
	return field{}, false
}

// describe returns the first matching field with its value, which must not be content.
func (v *envelope) describe(matches func(field) bool) string {
	if f, ok := v.find(matches); ok {
		return fmt.Sprintf("%s is %s", f, textOf(f.value))
	}
	return ""
}

func (v *envelope) partialFlag() string {
	if v.Mirror && slices.ContainsFunc(v.objects, func(o *ordered.Object) bool { return isInformative(member(o, failureCounts)) }) {
		return "the API reported that a part of the request has failed"
	}
	return v.describe(func(f field) bool {
		hasPartialStatus := statusNames[f.name] && partialFlags[simplified(textOf(f.value))] && (v.Mirror || !v.inResource)
		return hasPartialStatus || (partialFlags[f.name] || f.meaning == partialIfTrue) && isSet(f.value) || f.name == failedShards && isInformative(f.value)
	})
}

// says returns a test for a flag that states whether there are further pages.
func says(more bool) func(field) bool {
	return func(f field) bool {
		return moreFlags.MatchString(f.name) && is(f.value, strconv.FormatBool(more)) || lastFlags.MatchString(f.name) && is(f.value, strconv.FormatBool(!more))
	}
}

func isSet(flag any) bool {
	return is(flag, "true") || is(flag, "1") || is(flag, "yes") || is(flag, "y")
}

// announcesMore reports whether a flag or a count of the remaining records shows further pages.
func announcesMore(f field) bool {
	if f.meaning == remainingCount {
		count, err := strconv.Atoi(textOf(f.value))
		return err == nil && count > 0
	}
	return says(true)(f) || f.meaning == moreIfTrue && isSet(f.value) || f.meaning == moreIfFalse && is(f.value, "false")
}

// namesNextPage accepts an offset that is not a number, which is a cursor.
func namesNextPage(f field) bool {
	text := textOf(f.value)
	if f.name == "offset" {
		_, isText := f.value.(string)
		return isText && !digits.MatchString(text)
	}
	if key, ok := f.value.(*ordered.Object); ok && text == "" && member(key, xmlAttributes) == nil {
		return f.meaning == nextPage && isInformative(key)
	}
	return (nextFields.MatchString(f.name) || f.meaning == nextPage) && !slices.Contains([]string{"", "0", "-1", "false"}, text)
}

// more returns the evidence of records after this page.
func (v *envelope) more(r Response, page Page) string {
	// Some APIs return a cursor on their last page too. Its value is omitted, because a URL can contain a credential.
	if _, isLast := v.find(says(false)); !isLast && !page.Numbered && !page.KnowsNext {
		if f, ok := v.find(namesNextPage); ok {
			return fmt.Sprintf("%s names a next page", f)
		}
		if v.link != "" {
			return "the Link header names a next page"
		}
	}
	if flag := v.describe(announcesMore); flag != "" {
		return flag
	}
	totals := v.totals()
	if r.Status == http.StatusPartialContent && len(totals) == 0 && v.Page == nil {
		return "the status is 206"
	}
	if v.size == 0 { // an empty page often has the total 0
		for _, earlier := range page.Read.Totals {
			earlier.Read = 0
			totals = append(totals, earlier)
		}
	}
	for _, total := range totals {
		read := page.Read.Records + total.Read
		if total.OfPages {
			read = max(page.Read.Pages+total.Read, 1)
		}
		if total.Value > read && !page.Skips {
			return fmt.Sprintf("%s is %d", total.Field, total.Value)
		}
	}
	return ""
}

// totals returns the totals of records, and then those of pages.
func (v *envelope) totals() []Total {
	var records, pages []Total
	for _, f := range v.fields {
		value, err := strconv.Atoi(textOf(f.value))
		switch {
		case err != nil || f.size < 0:
		case recordTotals.MatchString(f.name) || f.meaning == recordTotal && !pageTotals.MatchString(f.name):
			records = append(records, Total{Field: f.String(), Value: value, Read: f.size})
		case pageTotals.MatchString(f.name) || f.meaning == pageTotal:
			pages = append(pages, Total{Field: f.String(), Value: value, Read: min(f.size, 1), OfPages: true})
		}
	}
	return append(records, pages...)
}

// isExhausted reports whether a page is empty and follows all records that the API has stated. A count of 0 can be that
// of the page itself.
func (v *envelope) isExhausted(read Progress) bool {
	if v.size != 0 || slices.ContainsFunc(v.fields, announcesMore) {
		return false
	}
	isReached := read.Reached
	for _, total := range append(v.totals(), read.Totals...) {
		have := read.Records
		if total.OfPages {
			have = max(read.Pages, 1)
		}
		if total.Value > have {
			return false
		}
		isReached = isReached || !total.OfPages && total.Value == have && (have > 0 || wordsOf(total.Field).contains("total"))
	}
	return isReached
}

// progress retains only the totals that exceed their page, because some APIs count just the records of each page.
func (v *envelope) progress(before Progress) Progress {
	if v.size == 0 {
		return before
	}
	totals := slices.DeleteFunc(v.totals(), func(t Total) bool { return t.Value <= t.Read })
	now := Progress{Records: before.Records + max(v.size, 1), Pages: before.Pages + 1, Totals: totals}
	now.Reached = slices.ContainsFunc(totals, func(t Total) bool {
		return t.OfPages && t.Value == now.Pages || !t.OfPages && t.Value == now.Records
	})
	return now
}

// change returns the evidence that the list has changed since the previous page. Without a mirror, that matters only
// if records were removed from a numbered list, because the next page then skips as many others.
func (v *envelope) change(page Page, isMirror bool) string {
	if v.size <= 0 {
		return ""
	}
	for _, now := range v.totals() {
		i := slices.IndexFunc(page.Read.Totals, func(t Total) bool { return t.Field == now.Field })
		if i < 0 {
			continue
		}
		before := page.Read.Totals[i]
		countsRemaining := !page.Numbered && now.Value == before.Value-before.Read
		matters := isMirror || page.Numbered && now.Value < before.Value
		if now.Value != before.Value && !countsRemaining && matters {
			return fmt.Sprintf("it has changed while it was read (%s was %d, and then %d)", now.Field, before.Value, now.Value)
		}
	}
	return ""
}
