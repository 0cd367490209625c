package identify

import "strings"

// These functions find the parts of valid JSON without decoding them, which gjson would do for each part. They take and
// return indexes of the text, up to its length.

func isContainer(text string, i int) bool {
	return i < len(text) && (text[i] == '{' || text[i] == '[')
}

// isClosed reports whether an object or array has no more members at i.
func isClosed(text string, i int) bool {
	return i >= len(text) || text[i] == '}' || text[i] == ']'
}

func isSeparator(b byte) bool { return b == ',' || b == ':' || b <= ' ' }

func skipSeparators(text string, i int) int {
	for i < len(text) && isSeparator(text[i]) {
		i++
	}
	return i
}

// nameAt returns the JSON of the name that starts at i, and the start of its value.
func nameAt(text string, i int) (name string, value int) {
	end := stringEnd(text, i)
	return text[i:end], skipSeparators(text, end)
}

// stringEnd returns the end of the string that starts at i.
func stringEnd(text string, i int) int {
	for i++; i < len(text); i++ {
		switch text[i] {
		case '"':
			return i + 1
		case '\\':
			i++
		}
	}
	return len(text)
}

// valueEnd returns the end of the value that starts at i.
func valueEnd(text string, i int) int {
	switch {
	case isContainer(text, i):
		return containerEnd(text, i+1)
	case strings.HasPrefix(text[i:], `"`):
		return stringEnd(text, i)
	}
	for !isClosed(text, i) && !isSeparator(text[i]) {
		i++
	}
	return i
}

// containerEnd returns the end of the object or array that has a member, or a separator, at i.
func containerEnd(text string, i int) int {
	for open := 1; open > 0 && i < len(text); {
		switch text[i] {
		case '"':
			i = stringEnd(text, i)
			continue
		case '{', '[':
			open++
		case '}', ']':
			open--
		}
		i++
	}
	return i
}
