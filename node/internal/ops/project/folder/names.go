package folder

import (
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/internal/runtime/deploy"
)

// deviceName matches the file names that Windows reserves.
var deviceName = regexp.MustCompile(`(?i)^(con|prn|aux|nul|com[0-9]|lpt[0-9])(\.|$)`)

// fileName percent-encodes what some file systems reject in the name of a definition or package.
// Names never contain a percent sign, so the encoding is reversible.
func fileName(name string) string {
	name = strings.ReplaceAll(name, ":", "%3A")
	if stem, ok := strings.CutSuffix(name, "."); ok {
		name = stem + "%2E"
	}
	if deviceName.MatchString(name) || deploy.IsIgnored(name) {
		return encodeFirst(name)
	}
	return name
}

// encodeFirst percent-encodes the first character, which gives another file name for the same name.
func encodeFirst(name string) string {
	_, size := utf8.DecodeRuneInString(name)
	var b strings.Builder
	for _, c := range []byte(name[:size]) {
		fmt.Fprintf(&b, "%%%02X", c)
	}
	return b.String() + name[size:]
}
