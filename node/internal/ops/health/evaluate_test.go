package health

import (
	"context"
	"net/http"
	"slices"
	"syscall"
	"testing"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/traffic/consumer"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/odb"
)

// history runs evaluations of given replies at given times, as a monitor would.
type history struct {
	t     *testing.T
	now   time.Time
	peers peerCache
	last  memory
	group *placementapi.ODBGroup

	counted  api.Coverage
	absences map[string]absence
	drained  []string

	witnesses map[string][]string // of the last evaluation
}

func reply(name string, r report, err error) peer.Reply[report] {
	return peer.Reply[report]{Node: member.View{Member: odb.Member{ID: name, Name: name, Rotation: odb.Online}, State: cluster.Up}, Answer: r, Err: err}
}

// expect evaluates after a delay. Each wanted finding is "RULE NAME".
func (h *history) expect(delay time.Duration, replies []peer.Reply[report], want ...string) healthapi.ClusterHealth {
	h.t.Helper()
	snap, err := odb.NewSnapshot(1, []odb.Definition{{Kind: "channel", Name: "files", Spec: []byte(`{"transport":"file","connection":"sftp","service":"load"}`)}})
	if err != nil {
		h.t.Fatal(err)
	}
	h.now = h.now.Add(delay)
	e := newEvaluation("prod", snap)
	e.now, e.before, e.group, e.nodes, e.ledger = h.now, h.last, h.group, h.peers.resolve(replies, h.now), ledgerFacts{jobsKnown: true, backupKnown: true}
	e.counted, e.absences, e.drained = h.counted, h.absences, h.drained
	e.run()
	var health healthapi.ClusterHealth
	health, h.last = e.conclude()
	h.witnesses = e.witnesses
	var got []string
	for _, f := range health.Findings {
		got = append(got, f.Rule+" "+f.Name)
	}
	if !slices.Equal(got, want) {
		h.t.Fatalf("got %q, want %q", got, want)
	}
	return health
}

var sftpDown = []outgoing.Health{{Name: "sftp"}}

func TestNodeThatHangs(t *testing.T) {
	t.Parallel()
	h := history{t: t, now: time.Now()}
	a := reply("a", report{}, nil)
	healthy, hangs := []peer.Reply[report]{a, reply("b", report{Connections: sftpDown}, nil)}, []peer.Reply[report]{a, reply("b", report{}, context.DeadlineExceeded)}
	since := h.expect(0, healthy, "connection-down sftp").Findings[0].Since
	h.expect(time.Second, hangs, "connection-down sftp")
	if got := h.expect(silenceGrace, hangs, "node-down b").Unchecked; !slices.Equal(got, []string{"connection_down", "disk"}) {
		t.Errorf("unchecked are %v, want only what b contributed to", got)
	}
	if got := h.expect(time.Second, healthy, "connection-down sftp").Findings[0].Since; !got.Equal(since) {
		t.Errorf("the finding started at %v, and now at %v", since, got)
	}
	h.expect(time.Second, []peer.Reply[report]{a, reply("b", report{}, syscall.ECONNREFUSED)}, "node-down b")
}

// Either finding would be old enough to fire an alert immediately.
func TestOneMissedRequestRevivesNothingOutdated(t *testing.T) {
	t.Parallel()
	h := history{t: t, now: time.Now()}
	a := reply("a", report{}, nil)
	hangs := []peer.Reply[report]{a, reply("b", report{}, context.DeadlineExceeded)}
	h.expect(0, []peer.Reply[report]{a, reply("b", report{Connections: sftpDown}, nil)}, "connection-down sftp")
	h.expect(time.Hour, hangs)
	h.expect(time.Hour, hangs)
}

func TestNodeThatStaysDownDoesNotPreventRecovery(t *testing.T) {
	t.Parallel()
	h := history{t: t, now: time.Now()}
	a := reply("a", report{}, nil)
	h.expect(0, []peer.Reply[report]{a, reply("b", report{Connections: sftpDown}, nil)}, "connection-down sftp")
	down := []peer.Reply[report]{a, reply("b", report{}, syscall.ECONNREFUSED)}
	down[1].Node.State, down[1].Node.Since = cluster.Down, h.now
	if got := h.expect(time.Second, down, "node-down b").Unchecked; !slices.Contains(got, healthapi.ConditionConnectionDown) {
		t.Errorf("unchecked are %v, want connections among them", got)
	}
	got := h.expect(returnGrace+time.Second, down, "node-down b")
	if !slices.Equal(got.Unchecked, []string{"disk"}) {
		t.Errorf("unchecked are %v, want only the disk", got.Unchecked)
	}
	for object, want := range map[string]string{"node/a": "", "node/b": "node b is down"} {
		if why := WhyUnchecked(got.Gaps, healthapi.ConditionDisk, object); why != want {
			t.Errorf("the disk of %s is unchecked because %q, want %q", object, why, want)
		}
	}
}

func TestJoiningNodeIsNoOutage(t *testing.T) {
	t.Parallel()
	h := history{t: t, now: time.Now(), counted: api.Coverage{Missing: []string{"b"}}}
	joining := []peer.Reply[report]{reply("a", report{}, nil), reply("b", report{}, context.DeadlineExceeded)}
	b := &joining[1].Node
	b.State, b.Joining, b.Joined, b.Since = cluster.Unknown, true, h.now, h.now
	for _, delay := range []time.Duration{time.Second, joinGrace - time.Minute} {
		if got := h.expect(delay, joining); got.State != healthapi.HealthOK || len(got.Unchecked) > 0 {
			t.Errorf("the cluster is %s with %v unchecked, want it healthy", got.State, got.Unchecked)
		}
	}
	got := h.expect(time.Minute, joining, "node-down b").Findings[0]
	if due := b.Joined.Add(joinGrace).Truncate(time.Millisecond); got.Severity != healthapi.HealthWarning || !got.Since.Equal(due) {
		t.Errorf("a node that never starts is %s since %v, want a warning since %v", got.Severity, got.Since, due)
	}
}

func TestNodeThatRejectsTheRequestIsUnchecked(t *testing.T) {
	t.Parallel()
	h := history{t: t, now: time.Now()}
	standby := consumer.Observation{ChannelStatus: channelapi.ChannelStatus{Channel: "files", State: channelapi.ChannelStandby}}
	replies := []peer.Reply[report]{reply("a", report{Channels: []consumer.Observation{standby}}, nil), reply("b", report{}, &peer.Refusal{Status: http.StatusConflict})}
	h.expect(0, replies)
	if got, want := WhyUnchecked(h.expect(time.Minute, replies).Gaps, healthapi.ConditionErrorRate, "service/load"), "node b is not responding"; got != want {
		t.Errorf("the error rate is unchecked because %q, want %q", got, want)
	}
}

func TestEffectIsOmittedUnlessItPredatesItsCause(t *testing.T) {
	t.Parallel()
	failed := []consumer.Observation{{ChannelStatus: channelapi.ChannelStatus{Channel: "files", State: channelapi.ChannelDown}, Failure: "no such folder"}}
	alone, both := []peer.Reply[report]{reply("a", report{Channels: failed}, nil)}, []peer.Reply[report]{reply("a", report{Channels: failed, Connections: sftpDown}, nil)}
	h := history{t: t, now: time.Now()}
	h.expect(0, alone, "channel-down files")
	h.expect(time.Second, both, "connection-down sftp")
	h.expect(2*time.Minute, both, "connection-down sftp")
	h.expect(time.Second, alone, "channel-down files")
	h.expect(2*time.Minute, both, "connection-down sftp", "channel-down files")
}

func TestMissingWitnessIsAWarning(t *testing.T) {
	t.Parallel()
	h := history{t: t, now: time.Now(), group: &placementapi.ODBGroup{Majority: true, Members: []placementapi.ODBMember{{Name: "a", Answers: true}, {Name: "w", Witness: true}}}}
	if got := h.expect(0, []peer.Reply[report]{reply("a", report{}, nil)}, "odb prod"); got.State != healthapi.HealthWarning {
		t.Errorf("got %+v, want a warning", got)
	}
}

func TestThrottledChannelIsNotDown(t *testing.T) {
	t.Parallel()
	h := history{t: t, now: time.Now()}
	status := channelapi.ChannelStatus{Channel: "files", State: channelapi.ChannelPaused, Since: h.now, Waiting: 1, Cause: base.NewCause(base.CauseThrottled)}
	replies := []peer.Reply[report]{reply("a", report{Channels: []consumer.Observation{{ChannelStatus: status}}}, nil)}
	h.expect(time.Minute, replies)
	h.expect(time.Minute, replies)
	if got := h.expect(throttleGrace, replies, "channel-down files"); got.State != healthapi.HealthWarning {
		t.Errorf("got %+v, want a warning", got)
	}
}
