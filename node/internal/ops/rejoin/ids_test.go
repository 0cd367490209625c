package rejoin

import "testing"

func TestKeyWithOtherContentIsNoDuplicate(t *testing.T) {
	type expiries = map[string]int64
	h := messageHashes{id: "id", hasDigest: "has", digest: "digest"}
	withDigest := expiries{"id": 1, "has": 1, "digest": 1}
	for name, c := range map[string]struct {
		old, current expiries
		want         bool
	}{
		"only imported":             {withDigest, withDigest, false},
		"same content":              {withDigest, expiries{"id": 2, "has": 2, "digest": 2}, true},
		"other content":             {withDigest, expiries{"id": 2, "has": 2, "digest": 1}, false},
		"current without a digest":  {withDigest, expiries{"id": 2, "has": 1, "digest": 1}, true},
		"replaced without a digest": {expiries{"id": 1}, expiries{"id": 2, "has": 2}, true},
	} {
		if got := h.inBoth(c.old, c.current); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}
