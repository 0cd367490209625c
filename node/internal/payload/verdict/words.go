package verdict

import (
	"maps"
	"regexp"
	"slices"
	"strings"
)

var wordPattern = regexp.MustCompile(`[A-Z]+[a-z]*|[a-z]+|\d+`)

// words are the parts of a name or state in lowercase, whether capitals or punctuation separate them.
type words []string

func wordsOf(name string) words {
	parts := wordPattern.FindAllString(name, -1)
	for i, part := range parts {
		parts[i] = strings.ToLower(part)
	}
	return parts
}

func (w words) has(among names) bool {
	return slices.ContainsFunc(w, func(word string) bool { return among[word] })
}

func (w words) contains(some ...string) bool {
	return slices.ContainsFunc(some, func(word string) bool { return slices.Contains(w, word) })
}

// only reports whether each word is in one of the sets.
func (w words) only(sets ...names) bool {
	return !slices.ContainsFunc(w, func(word string) bool {
		return !slices.ContainsFunc(sets, func(set names) bool { return set[word] })
	})
}

// meaning is what a field says about the rest of its list.
type meaning int

const (
	unrelated      meaning = iota
	moreIfTrue             // such as exceededTransferLimit
	moreIfFalse            // such as done
	partialIfTrue          // records are missing, and no further page has them
	recordTotal            // such as numberMatched
	pageTotal              // such as nbPages
	remainingCount         // the number of records after this page
	nextPage               // a cursor or URL
)

var (
	moreWords    = namesOf("more truncated exceeded exceeds capped limited overflow clipped")
	partialWords = namesOf("partial partially incomplete timedout terminated")
	endWords     = namesOf("complete completed done finished eof end final exhausted")
	totalWords   = namesOf("total totals count cnt hits nhits totalhits matched matches matching found filtered available")
	numberWords  = namesOf("n nb nr num number")
	cursorWords  = namesOf("next continuation continue marker cursor resumption resume scroll bookmark evaluated")
	listWords    = namesOf("record records result results row rows item items entry entries element elements " +
		"object objects doc docs documents features resources entities data list")
	// fillerWords do not change the meaning of a name.
	fillerWords = namesOf("x is has was are of all the overall full odata opensearch api search set size " +
		"page pages paging pagination last limit max transfer token key id url uri link href offset start index position")

	// qualifierWords make a count uncertain, but give it no other subject.
	qualifierWords = namesOf("estimated estimate approx approximate approximately expected exact actual remaining left")
	// facetWords name an object whose keys are values of the records.
	facetWords = namesOf("facet facets aggregation aggregations aggs buckets histogram breakdown distribution by")
	// optionWords name a setting of the request, which the response repeats.
	optionWords = namesOf("allow allowed accept include enable enabled support supports supported show track")
	// measureWords name an amount, a timing, a page size or an allowance.
	measureWords = namesOf("amount amounts price prices sum cost costs value tax fee fees balance revenue sales cents money paid due " +
		"discount shipping grand net gross weight quantity qty score percent bytes length " +
		"time times timing timings ms millis milliseconds seconds secs duration elapsed took latency date at timestamp " +
		"per limit limits max maximum min threshold returned requested scanned examined processed current " +
		"rate ratelimit quota usage credit credits tokens calls requests request params parameters retry cache shard shards column columns field fields")
	// otherTokenWords name a token or position that does not lead to the next page.
	otherTokenWords = namesOf("prev previous before first self current sync delta csrf xsrf access auth refresh session request " +
		"time date at run poll update billing payment color symbol")
)

// meaningOf returns what a name suggests for its value. It is certain if no word suggests another subject than the list,
// whose own name is list.
func meaningOf(name words, value any, list names) (m meaning, isCertain bool) {
	isCertain = name.only(moreWords, partialWords, totalWords, numberWords, cursorWords, listWords, fillerWords, list)
	_, isFlag := value.(bool)
	isFlag = isFlag || is(value, "true") || is(value, "false")
	switch {
	case name.has(optionWords):
	case !isFlag && name.contains("count", "cnt", "total") && name.has(partialWords): // such as partial_count
	case name.has(partialWords):
		return partialIfTrue, isCertain
	case name.has(moreWords) || isFlag && name.contains("next"):
		return moreIfTrue, isCertain
	case name.contains("limit", "max", "maximum", "cap") && name.contains("reached", "hit"):
		return moreIfTrue, !name.contains("rate", "quota", "credit")
	case isFlag && name.has(endWords):
		return moreIfFalse, false
	case isFlag || name.has(otherTokenWords):
	case name.has(cursorWords):
		return nextPage, isCertain && len(name) > 1 || name.contains("continuation")
	case name.contains("token", "after"):
		return nextPage, false
	default:
		return countMeaning(name, list), isCertain
	}
	return unrelated, false
}

func countMeaning(name words, list names) meaning {
	hasSubject := name.has(listWords) || name.has(list)
	switch {
	case name.has(measureWords), hasSubject && name.contains("page"), hasOtherSubject(name, list):
	case name.contains("remaining", "left"):
		return remainingCount
	case name.contains("pages"), name.contains("page") && name.contains("total", "count", "last"):
		return pageTotal
	case name.has(totalWords), hasSubject && name.has(numberWords) && strings.HasSuffix(name[len(name)-1], "s"):
		return recordTotal
	}
	return unrelated
}

// hasOtherSubject reports whether a count is of something other than the list, as unread_count is. If the list has
// a generic name such as data, a total of some things can be its own.
func hasOtherSubject(name words, list names) bool {
	subject := slices.DeleteFunc(slices.Clone(name), func(word string) bool {
		isSingular := list[word+"s"] || list[word+"es"] || list[strings.TrimSuffix(word, "y")+"ies"]
		return isSingular || words{word}.only(totalWords, numberWords, listWords, fillerWords, qualifierWords, list)
	})
	if len(subject) == 0 {
		return false
	}
	isGeneric := words(slices.Collect(maps.Keys(list))).only(listWords, wrapperWords)
	isTotalOfThings := name.contains("total") && strings.HasSuffix(subject[len(subject)-1], "s")
	return !isGeneric || !isTotalOfThings
}

var (
	refusalWords = namesOf("rejected reject denied refused declined invalid failed fail failure error errors errored fatal forbidden " +
		"unauthorized unauthenticated unprocessable undeliverable undelivered unsuccessful bounced malformed exceeded throttled")
	negations = namesOf("no not non without zero 0")
	// acceptanceWords are a refusal after "not".
	acceptanceWords = namesOf("ok accepted allowed authorized permitted found valid saved created")
	// requestWords show that a refusal concerns the request, also if that only reads.
	requestWords = namesOf("request query access permission limit quota key token unknown internal server")
)

// isRefusal reports whether a state, such as REQUEST_DENIED, says that something was not accepted.
func isRefusal(state words) bool {
	if state.has(negations) {
		return state.contains("not") && state.has(acceptanceWords)
	}
	return state.has(refusalWords) || state.contains("limit", "quota") && state.contains("over", "reached") ||
		slices.Equal(state, words{"bad", "request"}) || slices.Equal(state, words{"rate", "limited"})
}
