package verdict

import (
	"cmp"
	"slices"
)

// wholeWords name a total of the whole list. A mere count can be that of its page.
var wholeWords = namesOf("total hits nhits totalhits matched found filtered")

// Doubts are the uncertain signs in the pages so far.
type Doubts struct {
	Flaw    string  `json:"flaw,omitempty"`    // the first that no further page can resolve
	Change  string  `json:"change,omitempty"`  // of an uncertain total
	Totals  []Total `json:"totals,omitempty"`  // as in [Progress], including the uncertain ones
	IsWhole bool    `json:"isWhole,omitempty"` // the pages have a certain total
}

// hasReadTotal reports whether the pages up to this one have exactly the number of records that the API states.
func (v *envelope) hasReadTotal(before Progress) bool {
	if v.size == 0 && before.Doubts.IsWhole {
		return true
	}
	return slices.ContainsFunc(v.totals(), func(t Total) bool {
		return !t.OfPages && t.Value == before.Records+t.Read && wordsOf(t.Field).has(wholeWords)
	})
}

// doubt returns the evidence of missing records in the envelope of a mirror, which includes the uncertain fields.
// isWhole outweighs any sign of further records.
func (v *envelope) doubt(r Response, page Page, isWhole bool) (string, Doubts) {
	before := page.Read.Doubts
	page.Read.Totals = before.Totals
	now := Doubts{Flaw: cmp.Or(before.Flaw, v.partialFlag()), Totals: v.progress(page.Read).Totals, IsWhole: isWhole}
	if v.reportedError() != nil {
		now.Flaw = "the API reported an error in addition to its records"
	}
	if isWhole {
		return now.Flaw, now
	}
	now.Change = cmp.Or(before.Change, v.change(page, true))
	return cmp.Or(now.Flaw, now.Change, v.more(r, page)), now
}

// isBareCount reports whether a field is named only count, and is on the path to the records instead of in an object such as meta.
func (v *envelope) isBareCount(f field) bool {
	if f.name != "count" || f.path == nil {
		return false
	}
	parent := f.path[:len(f.path)-1]
	return len(parent) <= len(v.Records) && slices.Equal(parent, v.Records[:len(parent)])
}

// dropUncertainCount removes a bare count, which can count anything, unless it is the only total of a list with pages.
// No setting lets a mirror accept a certain sign, so this one can only be a [Verdict.Doubt].
func (v *envelope) dropUncertainCount() {
	hasPages := v.Page != nil || v.link != "" || slices.ContainsFunc(v.fields, func(f field) bool {
		return pageNumbers[f.name] || f.name == "limit" || f.name == "previous" || nextFields.MatchString(f.name)
	})
	hasOtherTotal := slices.ContainsFunc(v.fields, func(f field) bool {
		return !v.isBareCount(f) && recordTotals.MatchString(f.name) && wordsOf(f.String()).has(wholeWords) && isInteger(f.value)
	})
	if !hasPages || hasOtherTotal {
		v.fields = slices.DeleteFunc(v.fields, v.isBareCount)
	}
}
