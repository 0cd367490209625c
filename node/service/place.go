package service

import (
	"strconv"
	"strings"
)

// place finds in a stack the file and the line where an error began in a service's own
// source: "src/orders.ts:12". It is empty where the stack does not tell.
func place(stack string) string {
	if _, panicked, ok := strings.Cut(stack, "\npanic("); ok {
		return goPlace(panicked)
	}
	for line := range strings.Lines(stack) {
		at := strings.TrimPrefix(strings.TrimSpace(line), "at ")
		if i := strings.LastIndex(at, " ("); i >= 0 {
			at = strings.TrimSuffix(at[i+2:], ")")
		}
		if place := fileLine(at); place != "" {
			return place
		}
	}
	return ""
}

// goPlace finds the innermost function that is none of Go's own library, in what a stack of
// Go has below the call of panic: a line with the function, then one with its place.
func goPlace(stack string) string {
	first, own := "", false
	for line := range strings.Lines(stack) {
		if !strings.HasPrefix(line, "\t") {
			root, _, _ := strings.Cut(line, "/")
			own = strings.HasPrefix(line, "main.") || root != line && strings.Contains(root, ".")
			continue
		}
		at, _, _ := strings.Cut(strings.TrimSpace(line), " ")
		at = fileLine(at)
		if own {
			return at
		}
		if first == "" && !strings.Contains(at, "runtime/") {
			first = at // the service's module may have a name like one of Go's
		}
	}
	return first
}

// fileLine returns the file and the line of "file:line" or "file:line:column"; else nothing.
func fileLine(text string) string {
	parts := strings.Split(text, ":")
	for i := 1; i < len(parts); i++ {
		if _, err := strconv.Atoi(parts[i]); err == nil {
			return strings.Join(parts[:i+1], ":")
		}
	}
	return ""
}
