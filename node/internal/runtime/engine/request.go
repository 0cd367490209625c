package engine

import (
	"strings"

	"signalbox.internal/node/service"
)

// HTTPInfo returns the HTTP request as the SDKs read it, or nil.
func HTTPInfo(h *service.HTTPInfo) any {
	if h == nil {
		return nil
	}
	first := make(map[string]string, len(h.Query))
	for name, values := range h.Query {
		if len(values) > 0 {
			first[name] = values[0]
		}
	}
	headers := make(map[string]string, len(h.Header))
	for name, values := range h.Header {
		headers[strings.ToLower(name)] = joined(name, values)
	}
	info := map[string]any{
		"method": h.Method, "path": h.Path, "pattern": h.Pattern, "params": orEmpty(h.Params), "query": first,
		"queryAll": orEmpty(h.Query), "headers": headers, "remote": h.Remote,
	}
	if h.SOAP != nil {
		info["soap"] = h.SOAP
	}
	return info
}

// joined makes one text of the values of a header. Most are lists with commas, but
// cookies are separated by a semicolon, and what a request has once at most, often with
// commas of its own, counts as it came first.
func joined(name string, values []string) string {
	if len(values) < 2 {
		return strings.Join(values, "")
	}
	switch name {
	case "Cookie":
		return strings.Join(values, "; ")
	case "Content-Type", "Content-Location", "Date", "From", "Host", "If-Modified-Since", "If-Range", "If-Unmodified-Since",
		"Last-Modified", "Max-Forwards", "Origin", "Referer", "User-Agent":
		return values[0]
	}
	return strings.Join(values, ", ")
}

func orEmpty[V any](m map[string]V) map[string]V {
	if m == nil {
		return map[string]V{}
	}
	return m
}
