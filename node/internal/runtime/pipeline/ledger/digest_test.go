package ledger

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"
)

func TestDigestIsThatOfEarlierReleases(t *testing.T) {
	t.Parallel()
	for _, parts := range [][]string{nil, {""}, {"adt", "a b", `"\`}, {"Müller\n", "\xff\x00\u2028", strings.Repeat("long", 100)}} {
		if got, want := digest(parts...), fmt.Sprintf("%.12x", sha256.Sum256(fmt.Appendf(nil, "%q", parts))); got != want {
			t.Errorf("%q: got %s; want %s", parts, got, want)
		}
	}
}
