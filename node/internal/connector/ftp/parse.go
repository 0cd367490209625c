package ftp

import (
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"
)

// entry is a line of a listing. Its name is as on the wire.
type entry struct {
	name     string
	size     int64
	modified time.Time
	folder   bool
	link     bool // or another special file
}

// The formats of LIST.
var (
	unixMode = regexp.MustCompile(`^[-dlbcps][-a-zA-Z]{9}[.+@]?\s`)
	unixRest = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^\s+(\d+)\s+(?:(?:(\S+)\s+(\d\d?)|(\d\d?)\.?\s+(\S+))\s+(?:(\d\d?:\d\d)(?::\d\d)?|(\d{4}))` +
			`|(\d{4}-\d\d-\d\d)\s+(\d\d:\d\d(?::\d\d)?)(?:\.\d+)?(?: ([-+]\d{4}))?) (.+)$`)
	})
	dosLine = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`(?i)^\s*` + numericTime + `\s+(<[a-z]+>|\d[\d,.]*)\s+(.+)$`)
	})
	ibmiLine = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^\S+\s+(\d+)\s+` + numericTime + `\s+\*([A-Z]+)\s+(.+)$`)
	})
	total = regexp.MustCompile(`(?i)^(total|insgesamt|totale) [\d.,]+\w?$`)
)

const numericTime = `(\d{2,4}[-/.]\d\d[-/.]\d{2,4})\s+(\d\d?:\d\d(?::\d\d)?(?: ?[AP]M)?)`

// parseListing reads the response to LIST or MLSD. It returns the lines that it cannot read, too.
func parseListing(text string, now time.Time) (entries []entry, unreadable []string) {
	for line := range strings.Lines(text) {
		line = strings.TrimRight(line, "\r\n")
		if strings.TrimSpace(line) == "" || total.MatchString(line) {
			continue
		}
		if e, ok := parseLine(line, now); ok {
			entries = append(entries, e)
		} else {
			unreadable = append(unreadable, line)
		}
	}
	return entries, unreadable
}

func parseLine(line string, now time.Time) (entry, bool) {
	const maxLine = 8 << 10
	if len(line) > maxLine {
		return entry{}, false
	}
	if unixMode.MatchString(line) {
		return parseUnix(line, now)
	}
	if e, ok := parseFacts(line); ok {
		return e, true
	}
	if m := dosLine().FindStringSubmatch(line); m != nil {
		e := entry{name: m[4], folder: strings.EqualFold(m[3], "<DIR>"), size: number(strings.NewReplacer(",", "", ".", "").Replace(m[3]))}
		e.link, e.modified = !e.folder && m[3][0] == '<', parseNumericTime(m[1], m[2])
		return e, !e.modified.IsZero()
	}
	if m := ibmiLine().FindStringSubmatch(line); m != nil {
		name, folder := strings.CutSuffix(m[5], "/")
		e := entry{name: name, size: number(m[1]), modified: parseNumericTime(m[2], m[3]), link: m[4] == "SYMLNK"}
		e.folder = folder || strings.HasSuffix(m[4], "DIR") || m[4] == "LIB" || m[4] == "FLR"
		return e, !e.modified.IsZero()
	}
	return entry{}, false
}

// number returns 0 for an invalid size, which is as good as any other that a server reports.
func number(text string) int64 {
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return 0
	}
	return n
}

// parseFacts reads a line of MLSD or MLST. RFC 3659 makes the names of facts and types
// case-insensitive, and every fact optional.
func parseFacts(line string) (e entry, ok bool) {
	facts, name, _ := strings.Cut(line, " ")
	e.name = name
	if name == "" || !strings.Contains(facts, ";") {
		return e, false
	}
	for fact := range strings.SplitSeq(strings.ToLower(facts), ";") {
		switch key, value, _ := strings.Cut(fact, "="); key {
		case "type":
			e.folder = value == "dir" || value == "cdir" || value == "pdir"
			e.link, ok = !e.folder && value != "file", true
			if value == "cdir" || value == "pdir" {
				e.name = "."
			}
		case "size":
			e.size, ok = number(value), true
		case "modify":
			e.modified, _ = time.Parse("20060102150405", value) // an invalid time is unknown
		}
	}
	return e, ok
}

// parseUnix reads the output of ls -l. The owner and the group can be missing or contain spaces, so
// the size is found by the date that follows it.
func parseUnix(line string, now time.Time) (entry, bool) {
	const maxFields = 12
	rest := line[len(unixMode.FindString(line))-1:]
	// The link count and the owner normally come first, and must not be mistaken for a size.
	for _, from := range []string{skipField(skipField(rest)), rest} {
		for range maxFields {
			if m := unixRest().FindStringSubmatch(from); m != nil {
				if modified := unixTime(m, now); !modified.IsZero() {
					return unixEntry(line[0], m, modified), true
				}
			}
			from = skipField(from)
		}
	}
	return entry{}, false
}

// skipField returns the text from the space that follows its first field.
func skipField(text string) string {
	text = strings.TrimLeft(text, " \t")
	if i := strings.IndexAny(text, " \t"); i >= 0 {
		return text[i:]
	}
	return ""
}

func unixEntry(kind byte, m []string, modified time.Time) entry {
	e := entry{name: m[11], modified: modified, folder: kind == 'd', link: kind != 'd' && kind != '-'}
	if kind == '-' {
		e.size = number(m[1])
	}
	if kind == 'l' {
		e.name, _, _ = strings.Cut(e.name, " -> ")
	}
	return e
}

// unixTime returns the time in a match of unixRest; zero if it is invalid.
func unixTime(m []string, now time.Time) time.Time {
	if m[8] != "" {
		at := parseNumericTime(m[8], m[9])
		if zone, err := time.Parse("-0700", m[10]); err == nil && !at.IsZero() {
			_, offset := zone.Zone()
			at = at.Add(-time.Duration(offset) * time.Second)
		}
		return at
	}
	month, day := monthOf(m[2]+m[5]), int(number(m[3]+m[4]))
	if month == 0 || day < 1 || day > 31 {
		return time.Time{}
	}
	if m[7] != "" {
		return time.Date(int(number(m[7])), month, day, 0, 0, 0, 0, time.UTC)
	}
	hour, minute, _ := strings.Cut(m[6], ":")
	in := func(year int) time.Time {
		return time.Date(year, month, day, int(number(hour)), int(number(minute)), 0, 0, time.UTC)
	}
	if at := in(now.Year()); at.Before(now.AddDate(0, 6, 0)) { // ls omits the year for the last six months
		return at
	}
	return in(now.Year() - 1)
}

// monthOf knows the English, German, French, Spanish, Italian and Dutch abbreviations. It returns
// 0 for other words.
func monthOf(word string) time.Month {
	word = " " + strings.TrimSuffix(strings.ToLower(strings.ToValidUTF8(word, "?")), ".") + " "
	for i, names := range [...]string{
		" jan jän janv ene gen ", " feb févr fév f?vr ", " mar mär m?r mrz mars mrt ", " apr avr avril abr ", " may mai mag mei ", " jun juin giu ",
		" jul juil lug ", " aug août ao?t ago ", " sep sept set ", " oct okt ott ", " nov ", " dec dez déc d?c dic ",
	} {
		if strings.Contains(names, word) {
			return time.Month(i + 1)
		}
	}
	return 0
}

// parseNumericTime returns zero for an invalid time. The day comes first after dots, or if the
// first number is no month.
func parseNumericTime(date, clock string) time.Time {
	layouts := []string{"01-02-06", "01-02-2006", "2006-01-02", "02-01-06", "02-01-2006", "06-01-02"}
	if strings.Contains(date, ".") {
		layouts = []string{"02-01-06", "02-01-2006", "2006-01-02"}
	}
	date = strings.NewReplacer("/", "-", ".", "-").Replace(date)
	clock = strings.ToUpper(strings.ReplaceAll(clock, " ", ""))
	for _, layout := range layouts {
		for _, ofDay := range []string{" 15:04", " 3:04PM", " 15:04:05", " 3:04:05PM"} {
			if at, err := time.Parse(layout+ofDay, date+" "+clock); err == nil {
				return at
			}
		}
	}
	return time.Time{}
}
