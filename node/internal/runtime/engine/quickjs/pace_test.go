package quickjs_test

import (
	"context"
	"errors"
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
)

// TestPace: as many scripts compute as may, first come, first served; who waits for
// something lets another one begin, and goes on at once.
func TestPace(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		p := quickjs.NewPace(2)
		calls := make([]quickjs.Stride, 5)
		order := make(chan int, len(calls))
		for i := range calls {
			go func() {
				if err := p.Begin(t.Context(), &calls[i]); err != nil {
					t.Error(err)
				}
				order <- i
			}()
			synctest.Wait()
		}
		begun := func(want ...int) {
			t.Helper()
			synctest.Wait()
			if len(order) != len(want) {
				t.Fatalf("%d calls began, want %v", len(order), want)
			}
			for _, i := range want {
				if got := <-order; got != i {
					t.Fatalf("call %d began, want %d", got, i)
				}
			}
		}
		begun(0, 1)
		p.Rest(&calls[0])
		begun(2)
		p.Resume(&calls[0]) // now three compute
		p.Rest(&calls[1])
		begun()
		p.Rest(&calls[1]) // says nothing new
		p.Rest(&calls[2])
		begun(3)
		time.Sleep(4 * quickjs.PacePeriod) // call 0 computes without end
		begun(4)
	})
}

// TestPaceGivenUp: a call whose time is over leaves the queue, and no place is lost.
func TestPaceGivenUp(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		p := quickjs.NewPace(1)
		var first, late, next quickjs.Stride
		if err := p.Begin(t.Context(), &first); err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), quickjs.PacePeriod/2)
		defer cancel()
		if err := p.Begin(ctx, &late); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("Begin() = %v, want that the deadline has passed", err)
		}
		p.Rest(&first)
		began := time.Now()
		if err := p.Begin(t.Context(), &next); err != nil || time.Since(began) != 0 {
			t.Errorf("Begin() = %v after %s, want no wait", err, time.Since(began))
		}
	})
}

// TestSlowScripts: scripts that compute for long hold nobody else up until they end.
func TestSlowScripts(t *testing.T) {
	g := newGate()
	close(g.open)
	n := newNode(t, quickjs.Config{}, g.ops())
	n.deploy(source(`import { service } from "@signalbox/sdk";
export const slow = service({ name: "slow", handle: (ctx) => { ctx.conn.http("x").get("/"); for (;;); } });
export const quick = service({ name: "quick", handle: () => 1 });`))
	ctx, stop := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	for range 2 * runtime.GOMAXPROCS(0) {
		wg.Go(func() {
			if _, err := n.callIn(ctx, "slow", "null"); err == nil {
				t.Error("the slow script ended")
			}
		})
		<-g.arrived
	}
	n.want("quick", "null", "1")
	stop()
	wg.Wait()
}
