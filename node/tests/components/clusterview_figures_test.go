package components_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/node/wire/timeseriesapi"
)

// Any node tells the figures of all of them, and names those that are missing.
func TestFiguresOfAllNodes(t *testing.T) {
	t.Parallel()
	started := time.Now().Truncate(time.Second)
	first := nodetest.Start(t, nodetest.Options{Settings: quick})
	first.Deploy("hello", nodetest.Hello)
	first.Apply(nodetest.HelloAt("/hi"))
	second := nodetest.Join(t, "second", first.JoinToken(joinapi.CreateJoinToken{}).Token)
	for range 5 {
		first.Do("POST", "/hi", `{"name":"Ala"}`)
	}
	for range 7 {
		second.Do("POST", "/hi", `{"name":"Ala"}`)
	}
	second.Do("POST", "/hi", `{"name":`)
	both := api.Coverage{Nodes: 2, Of: 2, Missing: []string{}}
	nodetest.Eventually(t, func() error {
		s, err := first.API.Call(t.Context(), statusapi.GetStatus, wire.None{})
		if err != nil {
			return err
		}
		if s.Requests == nil {
			return fmt.Errorf("status has no requests: %+v", s)
		}
		if r := s.Requests.Recent; r.Count != 13 || r.Refused != 1 || r.PerSecond <= 0 || r.P99MS <= 0 || r.Seconds <= 0 || !sameCoverage(s.Requests.Coverage, both) {
			return fmt.Errorf("status says %+v", s.Requests)
		}
		if c := s.LastChange; c == nil || c.Revision != s.Revision || c.By == "" || c.At.Before(started) {
			return fmt.Errorf("the last change is %+v", c)
		}
		return nil
	})
	for name, n := range map[string]*nodetest.Node{"first": first, "second": second} {
		nodetest.Eventually(t, func() error {
			all, err := n.API.Call(t.Context(), statusapi.GetStats, statusapi.StatsInput{All: true})
			if err != nil {
				return err
			}
			hello := figuresOf(all.Services, "hello.say")
			if hello.Count != 12 || hello.Recent.Count != 12 || hello.P99MS < hello.P50MS || !sameCoverage(all.Coverage, both) || figuresOf(all.Channels, "hi").Count != 13 {
				return fmt.Errorf("%s says of all: %+v", name, all)
			}
			return nil
		})
	}
	// A node forwards a request that arrives before the previous one has ended, so the split
	// between the nodes can differ from what was sent to each.
	var own [2]statusapi.Stats
	for i, n := range []*nodetest.Node{first, second} {
		var err error
		if own[i], err = n.API.Call(t.Context(), statusapi.GetStats, statusapi.StatsInput{}); err != nil || own[i].Coverage.Of != 1 {
			t.Errorf("%s says of itself: %+v, %v", n.Name, own[i], err)
		}
	}
	if a, b := figuresOf(own[0].Services, "hello.say").Count, figuresOf(own[1].Services, "hello.say").Count; a == 0 || b == 0 || a+b != 12 {
		t.Errorf("the nodes counted %d and %d of 12 calls", a, b)
	}
	second.Stop()
	var slowest time.Duration
	nodetest.Eventually(t, func() error {
		begun := time.Now()
		s, err := first.API.Call(t.Context(), statusapi.GetStatus, wire.None{})
		if err != nil {
			return err
		}
		slowest = max(slowest, time.Since(begun))
		if !sameCoverage(s.Requests.Coverage, api.Coverage{Nodes: 1, Of: 2, Missing: []string{"second"}}) || s.Requests.Recent.Count != figuresOf(own[0].Channels, "hi").Count {
			return fmt.Errorf("without the second node: %+v", s.Requests)
		}
		return nil
	})
	testkit.Within(t, "the slowest status without the second node", slowest, 2*time.Second)
}

// A far side that is down shows in the status with its name, since when, for whom and
// why; a call that was refused is no failure of the service.
func TestStatusSaysWhatIsDown(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	started := time.Now().Truncate(time.Second)
	first := nodetest.Start(t, nodetest.Options{Settings: quick})
	first.Deploy("hello", nodetest.Hello)
	dead := testkit.Address(t)
	first.Apply(nodetest.HelloAt("/hi") + "---\nkind: outgoing\nname: gone\nspec: {url: 'http://" + dead + "', allow: [127.0.0.0/8]}\n" +
		"---\nkind: outgoing\nname: off\nspec: {url: 'http://" + dead + "', allow: [127.0.0.0/8], enabled: false}\n")
	second := nodetest.Join(t, "second", first.JoinToken(joinapi.CreateJoinToken{}).Token)
	second.Do("POST", "/hi", `{"name":5}`)
	nodetest.Eventually(t, func() error {
		s, err := first.API.Call(t.Context(), statusapi.GetStatus, wire.None{})
		if err != nil {
			return err
		}
		if len(s.ConnectionsDown) != 1 {
			return fmt.Errorf("down are %+v", s.ConnectionsDown)
		}
		if c := s.ConnectionsDown[0]; c.Name != "gone" || c.Error == "" || c.Since.Before(started) || len(c.DownOn) != 2 || !slices.Contains(c.DownOn, "second") {
			return fmt.Errorf("it says %+v", c)
		}
		all, err := second.API.List(t.Context(), statusapi.ListConnections, statusapi.ListConnectionsInput{All: true})
		if err != nil || len(all) != 2 || len(all[0].DownOn) != 2 || all[1].State == "down" {
			return fmt.Errorf("connections of all are %+v, %w", all, err)
		}
		figures, err := first.API.Call(t.Context(), statusapi.GetStats, statusapi.StatsInput{All: true})
		if f := figuresOf(figures.Services, "hello.say"); err != nil || f.Errors != 1 || f.Refused != 1 || f.Failed != 0 || f.Recent.Refused != 1 || f.Recent.Failed != 0 {
			return fmt.Errorf("the service's figures are %+v, %w", f, err)
		}
		return nil
	})
}

func sameCoverage(a, b api.Coverage) bool {
	return a.Nodes == b.Nodes && a.Of == b.Of && slices.Equal(a.Missing, b.Missing)
}

func figuresOf(all []timeseriesapi.Figures, name string) timeseriesapi.Figures {
	for _, f := range all {
		if f.Service == name || f.Channel == name {
			return f
		}
	}
	return timeseriesapi.Figures{}
}
