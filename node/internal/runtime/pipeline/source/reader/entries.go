package reader

import (
	"cmp"
	"fmt"
	"strings"
	"unicode"

	"signalbox.internal/node/internal/payload/archive"
	"signalbox.internal/node/internal/platform/glob"
)

// Pattern compiles the pattern in a setting of the source, which matches as on a file channel.
func Pattern(setting, text string) (glob.Pattern, error) {
	pattern, err := glob.Compile(text)
	if err != nil {
		return nil, invalid("source.%s: %v", setting, err)
	}
	return pattern, nil
}

// NameCheck returns the function that rejects an entry whose name is uncertain, if that name decides whether it is
// selected, or is delivered.
func NameCheck(entries string, deliversNames bool) (func(archive.Entry) error, error) {
	pattern, err := Pattern("entries", cmp.Or(entries, "*"))
	if err != nil {
		return nil, err
	}
	decidesSelection := strings.ContainsFunc(entries, func(c rune) bool { return c > unicode.MaxASCII })
	return func(e archive.Entry) error {
		if e.NameErr != nil && (decidesSelection || deliversNames && pattern.MatchPath(e.Name)) {
			return fmt.Errorf("%w; set source.entry_charset to the sender's code page, such as cp850 for Western Europe or cp437 for the US", e.NameErr)
		}
		return nil
	}, nil
}
