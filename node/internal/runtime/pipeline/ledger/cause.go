package ledger

import (
	"regexp"

	"signalbox.internal/node/api/base"
)

// The start of a converter's reason: the field, and its value in quotes or as an ellipsis.
const (
	fieldPattern = `^(?P<field>[^"]+?): `
	valuePattern = fieldPattern + `(?P<value>"(?:\\.|[^"\\])*"|…) `
)

// The causes with which the step changed rejects a record.
const (
	causeKeyEmpty   = "key_empty"
	causeMemoryFull = "memory_full"
)

// causeTotalsRow rejects the last row of a table.
const causeTotalsRow = "totals_row"

// causeTruncated rejects the last record of a file that lacks its usual line break.
const causeTruncated = "truncated"

// The causes of a value that would be chosen silently.
const (
	causeFormula      = "formula"       // field, value
	causeGroupDiffers = "group_differs" // field
	causeKeyCollides  = "key_collides"  // value
)

// The causes with which an HL7 target rejects a record.
const (
	causeHL7Rejected       = "hl7_rejected" // code, text
	causeHL7Unacknowledged = "hl7_unacknowledged"
)

// reasonPatterns recognize the reasons that the SDK and the databases write. A stored record has only
// its text. TestCausesMatchTheSDK pins the wording. Named groups become parameters.
var reasonPatterns = []struct {
	code    string
	pattern *regexp.Regexp
}{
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
	{causeFormula, regexp.MustCompile(valuePattern + `would run as a formula`)},
	{causeGroupDiffers, regexp.MustCompile(fieldPattern + `the records of the group differ`)},
	{causeKeyCollides, regexp.MustCompile(`^the key (?P<value>.+) differs from that of an earlier record`)},
	{causeKeyEmpty, regexp.MustCompile(`^the key for detecting changes is empty`)},
	{causeMemoryFull, regexp.MustCompile(`^the integration remembers the maximum number of keys`)},
	{causeTotalsRow, regexp.MustCompile(`^the row is the total of the rows above it`)},
	{causeTruncated, regexp.MustCompile(`^the file may be truncated`)},
	{causeHL7Rejected, regexp.MustCompile(`^[^":]+: the receiver rejected the message with (?P<code>\w+): (?P<text>.+)$`)},
	{causeHL7Unacknowledged, regexp.MustCompile(`^[^":]+: the receiver did not acknowledge the message`)},
	{base.CauseMailUnconfirmed, regexp.MustCompile(`^[^":]+: the server did not confirm the mail`)},
	{base.CauseRecipientRejected, regexp.MustCompile(`^[^":]+: the server rejected the addressee (?P<recipients>.+?) \(\d{3} `)},
	{base.CauseDuplicateKey, regexp.MustCompile(`^[^"]*(?:UNIQUE constraint failed|duplicate key|Duplicate entry|ORA-00001)`)},
	{base.CauseReferenceMissing, regexp.MustCompile(`^[^"]*(?:FOREIGN KEY constraint|foreign key constraint fails|ORA-02291)|" violates foreign key constraint "`)},
}

// CauseOf returns the cause of a rejected record's reason, or nil if it is not known.
func CauseOf(reason string) *base.Cause {
	for _, known := range reasonPatterns {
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
