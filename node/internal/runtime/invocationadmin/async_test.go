package invocationadmin

import (
	"strconv"
	"testing"
	"time"

	"signalbox.internal/node/wire"
)

// However many calls are started, the node keeps a bounded number, for a bounded time.
func TestOutcomesAreBounded(t *testing.T) {
	t.Parallel()
	kept, refused, after := fillOutcomes(2000, 20*time.Minute)
	if kept > 501 || refused != 5 || after != 1 {
		t.Errorf("%d are kept, %d were refused while they ran, %d are kept later", kept, refused, after)
	}
}

// fillOutcomes starts n calls, most of which end at once, and tells how many are
// kept, how many more were refused while as many as may be ran, and how many are
// kept when one more is started after a while.
func fillOutcomes(n int, later time.Duration) (kept, refused, after int) {
	clock := time.Unix(1e9, 0)
	o := newOutcomes(func() time.Time { return clock })
	defer o.close()
	cid := 0
	begin := func() *outcome {
		cid++
		one, err := o.begin(strconv.Itoa(cid), "s", "a")
		if err != nil {
			refused++
			return nil
		}
		return one
	}
	for range n {
		o.finish(begin(), wire.Raw{ContentType: "application/json", Body: []byte("1")}, 0, nil)
	}
	kept = len(o.byCID)
	var open []*outcome
	for range maxUnderWay + 5 {
		if one := begin(); one != nil {
			open = append(open, one)
		}
	}
	for _, one := range open {
		o.finish(one, wire.Raw{ContentType: "text/plain", Body: []byte("x")}, 0, nil)
	}
	clock = clock.Add(later)
	o.finish(begin(), wire.Raw{}, 0, nil)
	return kept, refused, len(o.byCID)
}
