package consumer

import (
	"testing"
	"time"

	"signalbox.internal/odb"
)

func TestExtensionByANewLeaderIsNotARenewal(t *testing.T) {
	t.Parallel()
	const ttl = 10 * time.Second
	at := func(second int) time.Time { return time.Unix(1e9+int64(second), 0) }
	for name, c := range map[string]struct {
		extensions []int // in seconds; the holder renews every 2 s
		lastSeen   int
		want       int
	}{
		"a running holder":               {[]int{0, 2, 4}, 6, 4},
		"a failed holder":                {[]int{0, 2, 4}, 13, 2},
		"a quick election":               {[]int{0, 2, 4, 9}, 18, 4},
		"an outage":                      {[]int{0, 2, 4, 23}, 24, 2},
		"an outage after a takeover":     {[]int{0, 19}, 21, 0},
		"an outage and two elections":    {[]int{0, 2, 4, 23, 25}, 34, 2},
		"a holder that outlasts outages": {[]int{0, 2, 23, 25}, 26, 25},
	} {
		var r renewalTracker
		observe := func(extended, now int) time.Time {
			expires := at(extended).Add(ttl)
			return r.observe(odb.Lease{Expires: expires, Left: expires.Sub(at(now))}, ttl, at(now))
		}
		for _, second := range c.extensions {
			observe(second, second)
		}
		if got := observe(c.extensions[len(c.extensions)-1], c.lastSeen); !got.Equal(at(c.want)) {
			t.Errorf("%s: the holder ran until second %v, want %d", name, got.Sub(at(0)).Seconds(), c.want)
		}
	}
}
