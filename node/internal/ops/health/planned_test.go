package health

import (
	"io"
	"strings"
	"testing"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

func TestPlannedAbsence(t *testing.T) {
	t.Parallel()
	start := time.Now()
	down := func(name string, rotation odb.Rotation) peer.Reply[report] {
		r := reply(name, report{}, io.EOF)
		r.Node.State, r.Node.Since, r.Node.Rotation = cluster.Down, start, rotation
		return r
	}
	part := func(kind, state string, age time.Duration) *statusapi.Part {
		return &statusapi.Part{Kind: kind, State: state, Since: start.Add(-age)}
	}
	withODB := func(name string, p *statusapi.Part) peer.Reply[report] { return reply(name, report{ODB: p}, nil) }
	a, b := reply("a", report{}, nil), reply("b", report{}, nil)
	const odbDown = "odb prod,node-drained b"
	for name, c := range map[string]struct {
		after    time.Duration
		a, b     peer.Reply[report]
		findings string
		planned  bool // the first finding; otherwise it is critical
	}{
		"stopped":         {50 * time.Second, a, down("b", odb.Online), "node-down b", true},
		"overdue":         {time.Minute, a, down("b", odb.Draining), "node-down b", false},
		"another node":    {0, down("a", odb.Online), b, "node-down a,node-drained b", false},
		"opening the ODB": {0, a, withODB("b", part("postgres", "down", 0)), odbDown, true},
		"election":        {0, withODB("a", part(odb.Replicated, "down", 0)), b, odbDown, true},
		"long election":   {failoverTime, withODB("a", part(odb.Replicated, "down", 0)), b, odbDown, false},
		"earlier outage":  {0, withODB("a", part(odb.Replicated, "down", time.Hour)), b, odbDown, false},
		"server outage":   {0, withODB("a", part("postgres", "down", 0)), b, odbDown, false},
		"full disk":       {0, a, withODB("b", part("sqlite", "read-only", 0)), odbDown, false},
		"Redis failover":  {0, reply("a", report{Redis: part("embedded", "down", time.Hour)}, nil), b, "redis prod,node-drained b", true},
	} {
		t.Run(name, func(t *testing.T) {
			h := history{t: t, now: start, absences: map[string]absence{"b": {Node: "b", Upgrade: true, Until: start.Add(time.Minute)}}}
			got := h.expect(c.after, []peer.Reply[report]{c.a, c.b}, strings.Split(c.findings, ",")...)
			f := got.Findings[0]
			for _, planned := range []bool{got.State == healthapi.HealthWarning, f.NoAlert, f.Planned == "upgrade", strings.HasSuffix(f.Message, "Node b is being upgraded.")} {
				if planned != c.planned {
					t.Fatalf("got %+v, want planned=%t", f, c.planned)
				}
			}
		})
	}
}

func TestShutdownGrace(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		after    time.Duration
		quorum   bool
		other    odb.Rotation
		findings string
		want     string
	}{
		"serving":       {shutdownGrace - time.Second, true, odb.Online, "node-down b", healthapi.HealthWarning},
		"overdue":       {shutdownGrace, true, odb.Online, "node-down b", healthapi.HealthCritical},
		"no quorum":     {0, false, odb.Online, "node-down b", healthapi.HealthCritical},
		"no other node": {0, true, odb.Draining, "node-down b,node-drained a", healthapi.HealthCritical},
	} {
		h := history{t: t, now: time.Now(), group: &placementapi.ODBGroup{Majority: c.quorum}}
		h.absences = map[string]absence{"b": {Node: "b", Signal: true, Until: h.now.Add(shutdownGrace)}}
		a, b := reply("a", report{}, nil), reply("b", report{}, io.EOF)
		a.Node.Rotation, b.Node.State = c.other, cluster.Down
		if got := h.expect(c.after, []peer.Reply[report]{a, b}, strings.Split(c.findings, ",")...); got.State != c.want {
			t.Errorf("%s: got %+v, want %s", name, got, c.want)
		}
	}
}

func TestDrainOfARollingRestartIsPlanned(t *testing.T) {
	t.Parallel()
	a, b := reply("a", report{}, nil), reply("b", report{}, nil)
	a.Node.Rotation, b.Node.Rotation = odb.Draining, odb.Draining
	for when, announced := range map[string]absence{"before the stop": {}, "after the return": {Node: "b", Returned: true, Until: time.Now()}} {
		h := history{t: t, now: time.Now(), drained: []string{"b"}, absences: map[string]absence{"b": announced}}
		if got := h.expect(0, []peer.Reply[report]{a, b}, "node-drained a", "node-drained b").Findings; got[0].Planned != "" || got[1].Planned != "restart" {
			t.Errorf("%s: got %+v", when, got)
		}
	}
}
