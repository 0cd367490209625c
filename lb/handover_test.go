package lb

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"signalbox.internal/build/testkit"
)

// begin starts a request, and returns the channel that receives its response body.
func begin(b *Balancer, path string) <-chan string {
	body := make(chan string, 1)
	go func() {
		w := httptest.NewRecorder()
		b.ServeHTTP(w, httptest.NewRequest(http.MethodPost, path, strings.NewReader("input")))
		body <- w.Body.String()
	}()
	return body
}

// startQuiesce starts Quiesce while a request is running, which ends when finish is closed.
func startQuiesce(ctx context.Context, t *testing.T, working bool) (b *Balancer, finish, quiet chan struct{}) {
	t.Helper()
	finish, quiet = make(chan struct{}), make(chan struct{})
	b = newBalancer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/slow" {
			<-finish
		}
		_, _ = io.WriteString(w, "local")
	}), fixed(Limits{}))
	b.Local().SetState(Up)
	begin(b, "/slow")
	synctest.Wait()
	go func() {
		defer close(quiet)
		b.Quiesce(ctx, func() bool { return working })
	}()
	synctest.Wait()
	return b, finish, quiet
}

// Quiesce waits for a slow call without stalling other requests. Afterwards, requests are held
// until it is clear that no successor is coming.
func TestQuiesceFinishesCalls(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		b, finish, quiet := startQuiesce(t.Context(), t, true)
		for start := time.Now(); time.Since(start) < time.Minute; {
			sent := time.Now()
			if got := <-begin(b, "/fast"); got != "local" || time.Since(sent) > maxHold {
				t.Fatalf("got %q after %s, want a local response within %s", got, time.Since(sent), maxHold)
			}
			<-time.After(time.Second) // fake time
		}
		select {
		case <-quiet:
			t.Fatal("Quiesce returned while a call was running")
		default:
		}
		close(finish)
		<-quiet
		ping := httptest.NewRecorder()
		if b.ServeHTTP(ping, httptest.NewRequest(http.MethodGet, PingPath, nil)); ping.Code != http.StatusOK {
			t.Errorf("the health path returns %d, want 200", ping.Code)
		}
		sent := time.Now()
		if got := <-begin(b, "/fast"); got != "local" || time.Since(sent) != successorWait {
			t.Errorf("got %q after %s, want a local response after %s", got, time.Since(sent), successorWait)
		}
	})
}

func TestQuiesceGivesUp(t *testing.T) {
	for want, working := range map[time.Duration]bool{5 * time.Second: false, 30 * time.Second: true} {
		testkit.Bubble(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
			defer cancel()
			start := time.Now()
			_, finish, quiet := startQuiesce(ctx, t, working)
			defer close(finish)
			if <-quiet; time.Since(start) != want {
				t.Errorf("working %t: Quiesce returned after %s, want %s", working, time.Since(start), want)
			}
		})
	}
}

func TestHandoverForwards(t *testing.T) {
	t.Parallel()
	echo := func(name string) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			_, _ = io.WriteString(w, name+" "+string(body))
		})
	}
	all := newCluster(t, echo, "old", "peer", "new")
	old, peer, successor := all[0], all[1], all[2]
	expect := func(when, want string, got <-chan string) {
		t.Helper()
		if got := <-got; got != want {
			t.Errorf("%s: got %q, want %q", when, got, want)
		}
	}
	old.SetRemotes([]Remote{peer.remote()})
	old.Quiesce(t.Context(), func() bool { return false })
	expect("with another node", "peer input", begin(old.Balancer, "/"))

	old.SetRemotes(nil)
	held := begin(old.Balancer, "/")
	release := old.ForwardTo(successor.remote().Dial)
	defer release()
	expect("held", "new input", held)

	old.SetRemotes([]Remote{peer.remote()})
	expect("after the handover", "new input", begin(old.Balancer, "/"))
	successor.Local().SetState(Draining)
	expect("with a drained successor", "peer input", begin(old.Balancer, "/"))

	old.SetRemotes(nil)
	successor.hop.Close()
	defer old.ForwardTo(successor.remote().Dial)()
	expect("with a successor that is gone", "old input", begin(old.Balancer, "/"))
}
