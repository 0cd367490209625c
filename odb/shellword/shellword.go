// Package shellword quotes the arguments of commands that are suggested to users. It does not run commands.
package shellword

import (
	"regexp"
	"runtime"
	"strings"
	"unicode"
)

// Quote returns word as one argument for this system's shells, in quotes only if it needs them.
// On Windows, the result suits cmd.exe and PowerShell, or only PowerShell if they share no spelling.
func Quote(word string) string {
	if runtime.GOOS == "windows" {
		return quoteWindows(word)
	}
	return quotePOSIX(word)
}

func quotePOSIX(word string) string {
	if isPlain(word, "_%+=:,./@-") && word[0] != '=' { // zsh expands =NAME
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

// PowerShell treats typographic quotation marks like the ASCII ones.
var (
	specialInDoubleQuotes = regexp.MustCompile("[\"“”„`\r\n]" + `|\$[^\\/ ]`)
	singleQuote           = regexp.MustCompile(`['‘’‚‛]`)
)

func quoteWindows(word string) string {
	switch {
	case isPlain(word, `_+=:./\-`):
		return word
	case specialInDoubleQuotes.MatchString(word):
		return "'" + singleQuote.ReplaceAllString(word, "$0$0") + "'"
	}
	backslashes := word[len(strings.TrimRight(word, `\`)):] // doubled, or they would escape the closing quote
	return `"` + word + backslashes + `"`
}

// isPlain reports whether word is not empty and has only letters, digits and the given punctuation.
func isPlain(word, punctuation string) bool {
	return word != "" && !strings.ContainsFunc(word, func(r rune) bool {
		return !unicode.In(r, unicode.Letter, unicode.Digit, unicode.Mark) && !strings.ContainsRune(punctuation, r)
	})
}
