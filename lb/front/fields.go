package front

import (
	"net/http"
	"strings"
)

// parseFields parses at most maxLines CR LF-terminated header lines into h. More lines are an error.
func parseFields(text string, maxLines int, h http.Header) *requestError {
	if text == "" {
		return nil
	}
	lines := strings.Count(text, "\n")
	if lines > maxLines {
		return errHeaderTooLarge
	}
	values, maybeAmbiguous := make([]string, 0, lines), false // one allocation for all values
	for text != "" {
		var line string
		line, text, _ = strings.Cut(text, "\r\n")
		name, value, reqErr := parseField(line)
		if reqErr != nil {
			return reqErr
		}
		maybeAmbiguous = maybeAmbiguous || strings.ContainsAny(name, "_.")
		if before, ok := h[name]; ok {
			h[name] = append(before, value)
			continue
		}
		values = append(values, value)
		h[name] = values[len(values)-1 : len(values) : len(values)]
	}
	if maybeAmbiguous {
		return checkAmbiguousNames(h)
	}
	return nil
}

// parseField parses one header line: a token, immediately a colon, and a value without control
// characters. Folded lines are rejected.
func parseField(line string) (name, value string, reqErr *requestError) {
	colon := strings.IndexByte(line, ':')
	if colon <= 0 || !allInClass(line[:colon], classToken) {
		if line != "" && (line[0] == ' ' || line[0] == '\t') {
			return "", "", errFoldedHeader
		}
		return "", "", errHeaderName
	}
	value = strings.Trim(line[colon+1:], " \t")
	if !emptyOrInClass(value, classFieldValue) {
		return "", "", errHeaderValue
	}
	return http.CanonicalHeaderKey(line[:colon]), value, nil
}

// trustedHeaders are the headers whose values handlers and backends assume this server has
// validated. Headers that start with X-Forwarded- or Signalbox- are also trusted.
var trustedHeaders = map[string]bool{
	"Host": true, "Content-Length": true, "Transfer-Encoding": true, "Connection": true, "Upgrade": true, "Te": true, "Trailer": true,
	"Authorization": true, "Cookie": true, "Forwarded": true, "X-Real-Ip": true, "X-Correlation-Id": true,
}

// checkAmbiguousNames rejects a header name that would equal another header in h, or a trusted
// header, if each "_" and "." in it were replaced with "-". Software that maps headers to
// variables, such as CGI, cannot tell such names apart.
func checkAmbiguousNames(h http.Header) *requestError {
	for name := range h {
		if !strings.ContainsAny(name, "_.") {
			continue
		}
		normalized := http.CanonicalHeaderKey(strings.NewReplacer("_", "-", ".", "-").Replace(name))
		_, present := h[normalized]
		if present || trustedHeaders[normalized] || strings.HasPrefix(normalized, "X-Forwarded-") || strings.HasPrefix(normalized, "Signalbox-") {
			return errAmbiguousHeader
		}
	}
	return nil
}
