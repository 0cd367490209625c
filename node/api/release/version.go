package release

import (
	"cmp"
	"strconv"
	"strings"

	"golang.org/x/mod/semver"
)

// Compare returns -1, 0 or 1 if version a is older than, the same as or newer than b. It
// compares the semantic versions, then the commit counts in versions such as 1.0.0+258.g0123abc.
// Any other text, such as "dev", is older than every release.
func Compare(a, b string) int {
	a, b = "v"+strings.TrimPrefix(a, "v"), "v"+strings.TrimPrefix(b, "v")
	return cmp.Or(semver.Compare(a, b), cmp.Compare(commitCount(a), commitCount(b)))
}

func commitCount(version string) int {
	text, _, _ := strings.Cut(strings.TrimPrefix(semver.Build(version), "+"), ".")
	count, err := strconv.Atoi(text)
	if err != nil {
		return 0
	}
	return count
}
