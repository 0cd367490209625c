package hl7

import (
	"regexp"
	"slices"
	"strings"
)

// typesWithM matches the message types that can have segments such as MRG and MFE.
var typesWithM = regexp.MustCompile(`\b(MF[NKQR]|ADT.A(0[67]|18|[34]\d|5[01]))\b`)

// versionOf returns MSH-12 of a header, or "" if that is no version.
func versionOf(header, field string) string {
	if fields := strings.SplitN(header, field, 13); len(fields) > 11 && versionStart.MatchString(fields[11]) {
		return fields[11]
	}
	return ""
}

// isHeaderEnd reports whether the line after previous is a header that has lost its start. What
// remains can look like a segment, as in HIS|…. first is the header of the current message.
func isHeaderEnd(text string, first, previous line, field byte) bool {
	const slack = 16 // bytes by which headers differ in length
	if zeros := strings.Count(previous.gap, "\x00"); zeros > 0 && zeros+len(text) > len(first.text)+slack {
		return false // the zeros may have replaced segments of the current message, too
	}
	if text = text[:min(len(text), maxHeaderStart)]; !strings.Contains(text, "2.") {
		return false
	}
	fields := strings.SplitN(text, string(field), 13)
	for i := 1; i < min(len(fields), 12); i++ { // the index of MSH-12
		if !versionStart.MatchString(fields[i]) || !processingID.MatchString(fields[i-1]) {
			continue
		}
		hasType := i >= 3 && messageTypeStart.MatchString(fields[i-3])
		if startsSegment(text, field) { // its name would be one of MSH-3 to MSH-6
			return hasType && i >= 6 && i <= 9 && timestampStart.MatchString(fields[i-5])
		}
		return hasType || fields[i] == versionOf(first.text, string(field))
	}
	return false
}

// isHeaderStart reports whether l is a header that is truncated inside its name, and cannot be a
// truncated segment of the message from first to previous.
func isHeaderStart(l, first, previous line) bool {
	if l.isTerminated() || l.text != "M" && l.text != "MS" {
		return false
	}
	precedesMSA := slices.Contains([]string{"MSH", "SFT", "UAC", "ARV"}, previous.text[:min(len(previous.text), 3)])
	return !precedesMSA && (l.text == "MS" || !typesWithM.MatchString(first.text))
}

var modeAndVersion = regexp.MustCompile(`[[:punct:]][PTD][[:punct:]]2\.\d`)

// separatorBeforeVersion returns the field separator of a line that may be a damaged header with
// its own delimiters; otherwise field.
func separatorBeforeVersion(text string, field byte) byte {
	if len(text) > 3 && text[3] == field && isSegmentName(text[:3]) {
		return field
	}
	if found := modeAndVersion.FindString(text[:min(len(text), maxHeaderStart)]); found != "" {
		return found[0]
	}
	return field
}
