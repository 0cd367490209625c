package recordops

import (
	"cmp"
	"fmt"
	"strings"
	"unicode"

	"signalbox.internal/node/internal/payload/archive"
	"signalbox.internal/node/internal/platform/glob"
)

// entryArgs select the files of a zip archive.
type entryArgs struct {
	Entries      string `json:"entries"`
	EntryCharset string `json:"entryCharset"`
}

// nameCheck returns the function that rejects an entry whose name is uncertain, if that name decides whether it is
// selected, or is delivered.
func (a entryArgs) nameCheck(deliversNames bool) (func(archive.Entry) error, error) {
	pattern, err := glob.Compile(cmp.Or(a.Entries, "*"))
	if err != nil {
		return nil, invalid("source.entries: %v", err)
	}
	decidesSelection := strings.ContainsFunc(a.Entries, func(c rune) bool { return c > unicode.MaxASCII })
	return func(e archive.Entry) error {
		if e.NameErr != nil && (decidesSelection || deliversNames && pattern.MatchPath(e.Name)) {
			return fmt.Errorf("%w; set source.entry_charset to the sender's code page, such as cp850 for Western Europe or cp437 for the US", e.NameErr)
		}
		return nil
	}, nil
}
