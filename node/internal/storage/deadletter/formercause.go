package deadletter

import (
	"regexp"
	"sync"

	"signalbox.internal/node/api/base"
)

// The start of a converter's reason: the field, and its value in quotes or as an ellipsis.
const (
	fieldPattern = `^(?P<field>[^"]+?): `
	valuePattern = fieldPattern + `(?P<value>"(?:\\.|[^"\\])*"|…) `
)

type reasonPattern struct {
	code    string
	pattern *regexp.Regexp // its named groups are the parameters
}

// reasonPatterns recognize the reasons that earlier releases have stored without a code. Do not add any.
var reasonPatterns = sync.OnceValue(func() []reasonPattern {
	return []reasonPattern{
		{base.CauseValueRequired, regexp.MustCompile(fieldPattern + `a value is required$`)},
		{base.CauseNotNumber, regexp.MustCompile(valuePattern + `is not a number`)},
		{base.CauseNotInteger, regexp.MustCompile(valuePattern + `is not an integer`)},
		{base.CauseNotDate, regexp.MustCompile(valuePattern + `is not .+ in the format (?P<format>.+)$`)},
		{base.CauseNotBoolean, regexp.MustCompile(valuePattern + `is not true or false`)},
		{base.CauseNotListed, regexp.MustCompile(valuePattern + `is not one of (?P<values>.+)$`)},
		{base.CauseTooLong, regexp.MustCompile(valuePattern + `is longer than (?P<limit>\d+) characters`)},
		{base.CauseTooPrecise, regexp.MustCompile(valuePattern + `has more than (?P<limit>\d+) decimal places$`)},
		{base.CauseOutOfRange, regexp.MustCompile(valuePattern + `is (?:less|greater) than the target's \w+ of (?P<limit>\S+)$`)},
		{base.CauseLookupEmpty, regexp.MustCompile(`^the lookup "(?P<field>[^"]+)"(?: in \S+)? has no match for (?P<value>.+)$`)},
		{base.CauseFieldCount, regexp.MustCompile(`^has (?P<count>\d+) fields instead of (?P<expected>\d+)`)},
		{base.CauseResponseError, regexp.MustCompile(`^[^":]+: the response reports a failure: (?P<value>.+)$`)},
		{base.CauseResponseField, regexp.MustCompile(`^(?P<target>[^"]+?): the request succeeded, but its response lacks the field (?P<field>.+?) \(it `)},
		{"key_empty", regexp.MustCompile(`^the key for detecting changes is empty`)},
		{"memory_full", regexp.MustCompile(`^the integration remembers the maximum number of keys`)},
		{"hl7_rejected", regexp.MustCompile(`^[^":]+: the receiver rejected the message with (?P<code>\w+): (?P<text>.+)$`)},
		{"hl7_unacknowledged", regexp.MustCompile(`^[^":]+: the receiver did not acknowledge the message`)},
		{base.CauseMailUnconfirmed, regexp.MustCompile(`^[^":]+: the server did not confirm the mail`)},
		{base.CauseRecipientRejected, regexp.MustCompile(`^[^":]+: the server rejected the addressee (?P<recipients>.+?) \(\d{3} `)},
		{base.CauseDuplicateKey, regexp.MustCompile(`^[^"]*(?:UNIQUE constraint failed|duplicate key|Duplicate entry|ORA-00001)`)},
		{base.CauseReferenceMissing, regexp.MustCompile(`^[^"]*(?:FOREIGN KEY constraint|foreign key constraint fails|ORA-02291)|" violates foreign key constraint "`)},
	}
})

// formerCauseOf returns the cause of such a reason, or nil if it is not known.
func formerCauseOf(reason string) *base.Cause {
	for _, known := range reasonPatterns() {
		groups := known.pattern.FindStringSubmatch(reason)
		if groups == nil {
			continue
		}
		var pairs []string
		for i, name := range known.pattern.SubexpNames()[1:] {
			pairs = append(pairs, name, groups[i+1])
		}
		return base.NewCause(known.code, pairs...)
	}
	return nil
}
