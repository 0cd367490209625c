package verdict

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/library/ordered"
)

var (
	// certainTotals are no amounts, sizes or quantities, as total, totalSize and totalItems can be.
	certainTotals = regexp.MustCompile(`^(total(count|elements|entries|hits|records|results|rows)|(odata|record|row)count|numfound)$`)
	pageNumbers   = namesOf("page currentpage offset skip startat perpage pagesize maxresults")
	wrapperWords  = namesOf("response hits value")
)

// judgeInput judges a document that was delivered instead of requested. It can be an order or a report, whose fields resemble those
// of a page, so only certain signs count. The reader reports a document that is damaged or has no records.
func judgeInput(r Response, e Expectation) Verdict {
	v := envelopeOf(r, Expectation{Role: Input, Records: e.Records}, parse(r.Body))
	if !v.hasData {
		return Verdict{State: Complete}
	}
	if !v.isPage() {
		v.retainCertainSigns()
	}
	var doubt string
	if e.Page == nil {
		doubt = v.more(r, Page{})
	}
	v.dropUncertainCount()
	sign := v.partialFlag()
	if v.reportedError() != nil {
		sign = "it reports an error in addition to its records"
	}
	if e.Page == nil {
		sign = cmp.Or(sign, v.more(r, Page{}))
	}
	switch {
	case sign != "":
		return Verdict{State: Partial, Reason: "a mirror needs a complete list, but the input says that it is partial: " + sign + "; check the system that sends it"}
	case doubt != "":
		return Verdict{State: Partial, Doubt: doubt}
	}
	return Verdict{State: Complete}
}

// isPage reports whether a document has a position in a list, or nothing but a generic list and the fields of a response.
func (v *envelope) isPage() bool {
	if slices.ContainsFunc(v.fields, func(f field) bool { return moneyNames[f.name] }) {
		return false
	}
	hasPosition := slices.ContainsFunc(v.fields, func(f field) bool {
		return pageNumbers[f.name] && textOf(f.value) != "" && digits.MatchString(textOf(f.value))
	})
	hasOwnField := slices.ContainsFunc(v.fields, func(f field) bool {
		return f.name != "" && !describesPages(f.name) && !describesOutcome(f.name) && !protocolNames[f.name]
	})
	return hasPosition || !hasOwnField && wordsOf(strings.Join(v.Records, " ")).only(listWords, wrapperWords)
}

// retainCertainSigns removes whatever can describe the subject of a document instead of its list.
func (v *envelope) retainCertainSigns() {
	hasOtherList := slices.ContainsFunc(v.fields, func(f field) bool { // a total can include its records
		list, _ := f.value.([]any)
		return len(list) > 0
	})
	v.fields = slices.DeleteFunc(v.fields, func(f field) bool {
		isFlag := partialFlags[f.name] || moreFlags.MatchString(f.name)
		isCertain := certainNames.MatchString(f.name) || isFlag && !v.inResource || certainTotals.MatchString(f.name) && !hasOtherList
		return !isCertain && !says(false)(f) // a last page can have a cursor
	})
	v.objects = slices.DeleteFunc(v.objects, func(object *ordered.Object) bool { return !hasCertainError(object) })
}

// hasCertainError ignores a number of errors, as in a test report, and the text of a resource, such as a declined order.
func hasCertainError(object *ordered.Object) bool {
	errs := member(object, errorLists)
	text := textOf(errs)
	isOwn := text != "" && (digits.MatchString(text) || isResource(object))
	return isInformative(errs) && !isOwn || signsOf(object, noEcho).denied
}
