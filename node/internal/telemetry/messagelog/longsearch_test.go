package messagelog

import (
	"fmt"
	"math"
	"slices"
	"sync"
	"testing"
	"time"

	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/messageapi"
)

// slowCipher uses up the time of a page in its first decryption.
type slowCipher struct {
	Cipher
	first sync.Once
}

func (c *slowCipher) Open(ciphertext string, associatedData []byte) ([]byte, error) {
	c.first.Do(func() {
		<-time.After(maxScanTime + 50*time.Millisecond) // the time limit is the subject
	})
	return c.Cipher.Open(ciphertext, associatedData)
}

// rigWithMessages returns a log with messages in both tiers, and their correlation IDs, the oldest first.
func rigWithMessages(t *testing.T) (r *rig, cids []string) {
	t.Helper()
	r = newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, `{"messages":{"keep":"all","content":"all"}}`))
	for i := range 12 {
		cids = append(cids, fmt.Sprint("cid-", i))
		r.clock.add(time.Second)
		r.exchange(cids[i], func(e *trace.Exchange) {
			if i%3 == 0 {
				fail(e)
			}
		})
	}
	r.waitFlushed(t)
	return r, cids
}

func TestSearchReturnsItsMatchesWhenTimeRunsOut(t *testing.T) {
	t.Parallel()
	r, cids := rigWithMessages(t)
	r.cfg.Cipher = &slowCipher{Cipher: r.cfg.Cipher}
	page, err := r.List(t.Context(), messageapi.MessageQuery{Search: "ada"}, reader)
	if err != nil || len(page.Items) != 1 || page.Next == "" || len(page.Coverage.Missing) > 0 {
		t.Fatalf("got %+v, %v; want the newest message and a position", page, err)
	}
	if age := page.Items[0].At.Sub(page.Reached); age < 0 || age > 2*time.Second {
		t.Errorf("the search has reached %s, want a time just before %s", page.Reached, page.Items[0].At)
	}
	if rest := r.list(t, messageapi.MessageQuery{Search: "ada", After: page.Next}); len(rest) != len(cids)-1 {
		t.Errorf("the next pages have %d messages, want %d", len(rest), len(cids)-1)
	}
}

func TestPagesWithoutTimeMissNothing(t *testing.T) {
	t.Parallel()
	r, want := rigWithMessages(t)
	for _, oldest := range []bool{true, false} {
		q := listQuery{MessageQuery: messageapi.MessageQuery{Limit: 100}, Oldest: oldest, From: 1, To: math.MaxInt64, stopAt: time.Unix(1, 0)}
		var got []string
		for pages := 0; ; pages++ {
			more, at, err := r.store.list(t.Context(), q, &matcher{}, func(found *record) { got = append(got, found.cid) })
			if err != nil || pages > 3*len(want) {
				t.Fatalf("page %d: %v", pages, err)
			}
			if !more {
				break
			}
			if oldest {
				q.From = at + 1
			} else {
				q.To = at
			}
		}
		if !oldest {
			slices.Reverse(got)
		}
		if !slices.Equal(got, want) {
			t.Errorf("oldest first %t: got %v, want %v", oldest, got, want)
		}
	}
}
