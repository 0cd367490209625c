package front

import (
	"net/http"
	"strings"
)

// parseFields reads the lines of a header, each with its CR LF, into h.
func parseFields(text string, most int, h http.Header) *fault {
	if text == "" {
		return nil
	}
	lines := strings.Count(text, "\n")
	if lines > most {
		return faultLarge
	}
	values, twins := make([]string, 0, lines), false // one piece of memory for all
	for text != "" {
		var line string
		line, text, _ = strings.Cut(text, "\r\n")
		name, value, f := parseField(line)
		if f != nil {
			return f
		}
		twins = twins || strings.ContainsAny(name, "_.")
		if before, ok := h[name]; ok {
			h[name] = append(before, value)
			continue
		}
		values = append(values, value)
		h[name] = values[len(values)-1 : len(values) : len(values)]
	}
	if twins {
		return checkTwins(h)
	}
	return nil
}

// parseField reads one line: a token, a colon at once, and a value without control
// characters. A line that continues the one before it is refused.
func parseField(line string) (name, value string, f *fault) {
	colon := strings.IndexByte(line, ':')
	if colon <= 0 || !all(line[:colon], isToken) {
		if line != "" && (line[0] == ' ' || line[0] == '\t') {
			return "", "", faultFolded
		}
		return "", "", faultName
	}
	value = strings.Trim(line[colon+1:], " \t")
	if !only(value, isText) {
		return "", "", faultValue
	}
	return http.CanonicalHeaderKey(line[:colon]), value, nil
}

// believed are fields that somebody behind acts on as if only we could have sent them,
// besides those that begin with X-Forwarded- or Signalbox-.
var believed = map[string]bool{
	"Host": true, "Content-Length": true, "Transfer-Encoding": true, "Connection": true, "Upgrade": true, "Te": true, "Trailer": true,
	"Authorization": true, "Cookie": true, "Forwarded": true, "X-Real-Ip": true, "X-Correlation-Id": true,
}

// checkTwins refuses names that become another's when _ and . are read as -, as programs
// do that make variables of them.
func checkTwins(h http.Header) *fault {
	for name := range h {
		if !strings.ContainsAny(name, "_.") {
			continue
		}
		plain := http.CanonicalHeaderKey(strings.NewReplacer("_", "-", ".", "-").Replace(name))
		_, taken := h[plain]
		if taken || believed[plain] || strings.HasPrefix(plain, "X-Forwarded-") || strings.HasPrefix(plain, "Signalbox-") {
			return faultTwins
		}
	}
	return nil
}
