package nodetest_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/revisionapi"
)

// tally changes the configuration by every box of a fleet all the time, reads it by every
// box, and holds both to what an ODB that boxes keep themselves promises: no confirmed
// change is lost, none is half done or done twice, no read is older than it says, and each
// term has one leader. Its boxes have fixed ports.
type tally struct {
	d    *drill
	stop context.CancelFunc
	g    sync.WaitGroup
	acks []atomic.Int64 // the last change of each box that was confirmed
	all  atomic.Int64   // confirmed changes
	rest sync.RWMutex   // whoever has it keeps the writers from the next change

	timeout time.Duration // of each request

	mu      sync.Mutex
	said    map[string]bool          // reasons of confirmed changes
	leaders map[int64]map[string]int // how often who was seen leading in a term
	faults  []string
}

// newTally waits until as many boxes may fail as can be.
func newTally(d *drill) *tally { return newTallyWithTimeout(d, 8*time.Second) }

// newTallyWithTimeout is newTally with a given timeout for each request.
func newTallyWithTimeout(d *drill, timeout time.Duration) *tally {
	begun := time.Now()
	reach(d.t, "enough boxes vote", func() bool {
		g, err := d.Boxes[0].API.Call(d.t.Context(), placementapi.ShowODBGroup, wire.None{})
		return err == nil && g.Spare == (len(d.Boxes)-1)/2
	})
	d.t.Logf("enough boxes vote after %v", time.Since(begun).Round(10*time.Millisecond))
	ctx, stop := context.WithCancel(d.t.Context())
	a := &tally{d: d, timeout: timeout, stop: stop, acks: make([]atomic.Int64, len(d.Boxes)), said: map[string]bool{}, leaders: map[int64]map[string]int{}}
	for i := range d.Boxes {
		a.g.Go(func() { a.write(ctx, i) })
		a.g.Go(func() { a.read(ctx, i) })
	}
	d.t.Cleanup(func() {
		stop()
		a.g.Wait()
		if d.t.Failed() {
			d.TellLogs()
		}
	})
	return a
}

// marked notes which answers say that they are not from the ODB. One goroutine uses it.
type marked struct {
	http.RoundTripper
	stale bool
}

// RoundTrip implements http.RoundTripper.
func (m *marked) RoundTrip(r *http.Request) (*http.Response, error) {
	res, err := m.RoundTripper.RoundTrip(r)
	m.stale = err == nil && res.Header.Get("X-Stale-Revision") != ""
	return res, err
}

// client returns a client of box i that outlives its restarts.
func (a *tally) client(i int) (*client.Client, *marked) {
	dir := a.d.Boxes[0].Dir
	token, err := os.ReadFile(filepath.Join(dir, "keys", "admin.token"))
	if err != nil {
		a.fault("%v", err)
	}
	pem, err := os.ReadFile(filepath.Join(dir, "keys", "ca.crt"))
	if err != nil {
		a.fault("%v", err)
	}
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(pem)
	m := &marked{RoundTripper: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: pool, MinVersion: tls.VersionTLS12}, DisableKeepAlives: true}}
	c, err := client.New(client.Config{URLs: []string{"https://" + a.d.Host(a.d.Boxes[i]) + ":8183"}, Token: strings.TrimSpace(string(token)), HTTP: &http.Client{Transport: m}})
	if err != nil {
		a.fault("%v", err)
	}
	return c, m
}

func (a *tally) fault(format string, args ...any) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.faults = append(a.faults, time.Now().Format("15:04:05.000 ")+fmt.Sprintf(format, args...))
}

// reasonFormat names a change by its writer and number.
const reasonFormat = "change %d/%d"

// write makes changes of two definitions each, one after the other.
func (a *tally) write(ctx context.Context, i int) {
	c, _ := a.client(i)
	for n := int64(1); pause(ctx, changeInterval()); n++ {
		reason := fmt.Sprintf(reasonFormat, i, n)
		text := ""
		for _, half := range []string{"left", "right"} {
			text += fmt.Sprintf("---\nkind: cache\nname: %s-%d\nspec: {items: %d}\n", half, i, n)
		}
		a.rest.RLock()
		one, cancel := context.WithTimeout(ctx, a.timeout)
		_, err := c.Call(one, projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "tally.yaml", Text: text}}, Reason: reason}))
		cancel()
		a.rest.RUnlock()
		if err != nil {
			continue
		}
		a.mu.Lock()
		a.said[reason] = true
		a.mu.Unlock()
		a.acks[i].Store(n)
		a.all.Add(1)
	}
}

// changeInterval is the pause between the changes through one node.
func changeInterval() time.Duration {
	if testkit.In(testkit.Chaos) {
		return 50 * time.Millisecond
	}
	return 200 * time.Millisecond
}

func pause(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}

// read reads all changes by one box, and who leads.
func (a *tally) read(ctx context.Context, i int) {
	c, m := a.client(i)
	last := ""
	for pause(ctx, 2*changeInterval()) {
		one, cancel := context.WithTimeout(ctx, a.timeout)
		a.look(one, c, m, a.d.Boxes[i].Name)
		if g, err := c.Call(one, placementapi.ShowODBGroup, wire.None{}); err == nil && g.Leader != "" && fmt.Sprint(g) != last { // boxes remember answers
			last = fmt.Sprint(g)
			a.mu.Lock()
			if a.leaders[g.Term] == nil {
				a.leaders[g.Term] = map[string]int{}
			}
			a.leaders[g.Term][g.Leader]++
			a.mu.Unlock()
		}
		cancel()
	}
}

// look compares what a box answers with what was confirmed before it was asked.
func (a *tally) look(ctx context.Context, c *client.Client, m *marked, by string) {
	least := make([]int64, len(a.acks))
	for i := range a.acks {
		least[i] = a.acks[i].Load()
	}
	defs, err := c.AllDefinitions(ctx, definitionapi.ListDefinitionsInput{Kind: "cache"})
	if err != nil {
		return
	}
	halves := map[string]int64{}
	for _, d := range defs {
		var spec struct{ Items int64 }
		if err := json.Unmarshal(d.Spec, &spec); err != nil {
			a.fault("%s: %v", by, err)
		}
		halves[d.Name] = spec.Items
	}
	for i, want := range least {
		left, right := halves[fmt.Sprint("left-", i)], halves[fmt.Sprint("right-", i)]
		if left != right {
			a.fault("%s has half of a change: %d and %d", by, left, right)
		}
		if left < want && !m.stale {
			a.fault("%s reads change %d/%d after %d was confirmed, and does not say that it is old", by, i, left, want)
		}
	}
}

// step makes one kind of trouble while changes are made, and wants all boxes to be equal then.
func (a *tally) step(name string, trouble func(t *testing.T)) {
	a.d.t.Helper()
	held := false
	defer func() { // the step may end the test
		if held {
			a.rest.Unlock()
		}
	}()
	a.d.step(name, func(t *testing.T) {
		trouble(t)
		a.rest.Lock()
		held = true
	})
}

// goesOn waits until more changes are confirmed by a box.
func (a *tally) goesOn(t *testing.T, boxes ...*nodetest.Box) {
	t.Helper()
	begun := time.Now()
	for _, b := range boxes {
		before := a.acks[b.Index].Load()
		nodetest.Eventually(t, func() error {
			if a.acks[b.Index].Load() == before {
				return errors.New("no change by " + b.Name + " is confirmed")
			}
			return nil
		})
	}
	t.Logf("changes go on after %v", time.Since(begun).Round(10*time.Millisecond))
}

// end wants all boxes to have every confirmed change, once and whole.
func (a *tally) end() {
	t := a.d.t
	t.Helper()
	a.stop()
	a.g.Wait()
	for _, b := range a.d.Boxes {
		there := map[string]int{}
		// The following change of each writer.
		next := map[int]int64{}
		q := revisionapi.HistoryInput{Kind: "cache", Limit: 20} // short runs also read several pages
		for {
			page, err := b.API.Call(t.Context(), revisionapi.History, q)
			if err != nil {
				t.Fatal(err)
			}
			for _, r := range page.Items {
				there[r.Reason]++
				if len(r.Changes) != 2 {
					t.Errorf("%s: %s is half done", b.Name, r.Reason)
				}
				var writer int
				var n int64
				if _, err := fmt.Sscanf(r.Reason, reasonFormat, &writer, &n); err != nil {
					t.Errorf("%s: revision %d has the reason %q: %v", b.Name, r.Revision, r.Reason, err)
				} else if next[writer] != 0 && next[writer] < n {
					t.Errorf("%s: %s (revision %d, at %v) was overwritten by the older change %d", b.Name, r.Reason, r.Revision, r.At, next[writer])
				}
				next[writer], q.Before = n, &r.Revision
			}
			if page.Next == "" {
				break
			}
		}
		for reason := range a.said {
			if there[reason] != 1 {
				t.Errorf("%s has %s, which was confirmed, %d times", b.Name, reason, there[reason])
			}
		}
	}
	for term, who := range a.leaders {
		sure := 0
		for _, n := range who {
			if n > 1 { // one answer may be of the moment of an election
				sure++
			}
		}
		if sure > 1 {
			t.Errorf("term %d has several leaders: %v", term, who)
		}
	}
	if len(a.faults) > 0 {
		t.Errorf("%d faults, such as\n%s", len(a.faults), strings.Join(a.faults[:min(len(a.faults), 10)], "\n"))
	}
	t.Logf("%d changes were confirmed, in %d terms", a.all.Load(), len(a.leaders))
}
