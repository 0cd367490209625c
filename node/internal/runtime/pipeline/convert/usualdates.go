package convert

import (
	"cmp"
	"strings"
	"time"
)

// The functions of this file read the usual dates without a regular expression. Where they return false, the general
// readers decide.

// isISODay reports whether a word is a valid day in the form yyyy-MM-dd.
func isISODay(word string) bool {
	if len(word) != len(time.DateOnly) || word[4] != '-' || word[7] != '-' {
		return false
	}
	if !isBelow(word[:2], 100) || !isBelow(word[2:4], 100) || !isBelow(word[5:7], 13) || !isBelow(word[8:], 32) {
		return false
	}
	const shortestMonth = 28
	year, month, day := integerOf(word[:4]), time.Month(integerOf(word[5:7])), integerOf(word[8:])
	return year > 0 && month > 0 && day > 0 && (day <= shortestMonth || time.Date(year, month, day, 0, 0, 0, 0, time.UTC).Day() == day)
}

// isBelow reports whether a text is two digits whose number is less than a limit.
func isBelow(digits string, limit int) bool {
	return len(digits) == 2 && digits[0]-'0' <= 9 && digits[1]-'0' <= 9 && integerOf(digits) < limit
}

// cutAtSpace splits a numeric day from its time, as in 3/4/2027 9:30 AM.
func cutAtSpace(word string) (day, clock string, ok bool) {
	day, clock, _ = strings.Cut(word, " ")
	s := scanner{clock}
	hours := s.digits()
	hasHours := hours != "" && len(hours) <= 2 && s.accept(":") != ""
	return day, clock, hasHours && day != "" && strings.Trim(day, "0123456789./-") == "" && strings.Trim(s.rest, "0123456789:.+-ZAPM ") == ""
}

// scanClock reads H:mm[:ss[.S]], and an optional offset.
func scanClock(day, word string) (t timestamp, ok bool) {
	if len(word) > 1 && word[1] == ':' {
		word = "0" + word
	}
	s := scanner{word}
	if !isBelow(s.digits(), 24) || s.accept(":") == "" || !isBelow(s.digits(), 60) {
		return t, false
	}
	switch {
	case s.accept(":") == "":
		t.clock = word[:len("HH:mm")] + ":00"
	case !isBelow(s.digits(), 60):
		return t, false
	case s.accept(".") == "":
		t.clock = word[:len(midnight)]
	default:
		fraction := s.digits()
		if fraction == "" || len(fraction) > maxFractionDigits {
			return t, false
		}
		t.clock, t.fraction = word[:len(midnight)], strings.TrimRight(fraction, "0")
	}
	t.day = day
	t.offset, ok = scanOffset(s.rest)
	return t, ok
}

// scanOffset reads nothing, Z, +02, +0200 or +02:00.
func scanOffset(word string) (offset string, ok bool) {
	const hoursLength = len("+02")
	if word == "" || word == "Z" {
		return word, true
	}
	if len(word) < hoursLength || word[0] != '+' && word[0] != '-' || !isBelow(word[1:hoursLength], 16) {
		return "", false
	}
	if minutes, hasColon := strings.CutPrefix(word[hoursLength:], ":"); hasColon {
		return word, isBelow(minutes, 60)
	}
	minutes := cmp.Or(word[hoursLength:], "00")
	return word[:hoursLength] + ":" + minutes, isBelow(minutes, 60)
}
