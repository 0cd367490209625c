//go:build linux

package drill_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
)

// unguardedRelease is the last release that lets a backlog fill the disk.
const unguardedRelease = "e3e864d"

// A backlog that reaches the end of the disk drains completely without more space, and
// publishing then resumes.
func TestFullDisk(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Chaos)
	older := binaryOf(t, unguardedRelease)
	scenarios := map[string]func(*diskDrill){
		"backlog":          (*diskDrill).stopAtReserve,
		"other-program":    (*diskDrill).fillWhileRunning,
		"stopped":          (*diskDrill).fillWhileStopped,
		"released":         (*diskDrill).upgradeWhenFull,
		"released-purge":   (*diskDrill).purgeWhenFull,
		"smaller-follower": (*diskDrill).shrinkFollower,
	}
	for kind, nodes := range map[string]int{"sqlite": 1, "replica": 1, "group": 3} {
		for name, scenario := range scenarios {
			if name == "smaller-follower" && nodes == 1 {
				continue
			}
			t.Run(kind+"-"+name, func(t *testing.T) {
				if !isolated(t) {
					return
				}
				binary := builder.Binary(t)
				if strings.HasPrefix(name, "released") {
					binary = older
				}
				d := newDiskDrill(t, binary, nodes, kind != "sqlite")
				scenario(d)
				d.drain()
			})
		}
	}
}

// diskDrill is a cluster with small disks, whose asynchronous channel forwards to a receiver that is down.
type diskDrill struct {
	t     *testing.T
	fleet *nodetest.Fleet
	last  int   // number of the latest message
	owed  []int // accepted messages

	receiverUp atomic.Bool
	received   sync.Map
}

func newDiskDrill(t *testing.T, binary string, nodes int, replicated bool) *diskDrill {
	d, network := &diskDrill{t: t}, nodetest.NewNet(t, nodes)
	receiver := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var message struct{ N int }
		if !d.receiverUp.Load() {
			w.WriteHeader(http.StatusServiceUnavailable)
		} else if json.NewDecoder(r.Body).Decode(&message) == nil {
			d.received.Store(message.N, true)
		}
	}))
	l, err := net.Listen("tcp", network.Test()+":0")
	must(t, errors.Join(err, receiver.Listener.Close()))
	receiver.Listener = l
	receiver.Start()
	t.Cleanup(receiver.Close)
	cfg := nodetest.FleetConfig{
		Binary: binary, Older: true, Dir: dirFor(t, binary), Nodes: nodes, Net: network, Fixed: true, ODB: "sqlite:odb.sqlite", Disk: "48m",
		Settings: map[string]string{"log_level": "info", "network": "wired"},
	}
	if replicated {
		cfg.ODB = "replicated"
	}
	d.fleet = nodetest.NewFleet(t, cfg)
	t.Cleanup(func() {
		if t.Failed() {
			d.logDisks()
			d.fleet.TellLogs()
		}
	})
	code := api.NewPackage("disk", map[string][]byte{"main.ts": []byte(`import { service } from "@signalbox/sdk";
export const forward = service({ name: "disk.forward", handle: (ctx, { n }: any) => {
  if (!ctx.conn.http("api").post("/", { json: { n } }).ok) throw new Error("the receiver is down");
} });`)})
	definitions := fmt.Sprintf(`kind: outgoing
name: api
spec: {type: http, url: %q, allow: [%s/32]}
---
kind: channel
name: in
spec: {method: POST, path: /in, service: disk.forward, async: true, attempts: 1000, backoff: 100ms}
`, receiver.URL, network.Test())
	await(t, "the configuration", func() error {
		_, err := d.admin().Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{code}}))
		if err == nil {
			_, err = d.admin().Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "disk.yaml", Text: definitions}}}))
		}
		return err
	})
	await(t, "the first message", func() error { return d.publish(100) })
	return d
}

func (d *diskDrill) admin() *client.Client { return d.fleet.Boxes[0].API }

func (d *diskDrill) publish(size int) error {
	d.last++
	n := node{traffic: d.fleet.Boxes[d.last%len(d.fleet.Boxes)].Traffic}
	err := n.call(d.t.Context(), "in", map[string]any{"n": d.last, "padding": strings.Repeat("x", size)}, nil)
	if err == nil {
		d.owed = append(d.owed, d.last)
	}
	return err
}

// fill publishes large and then small messages until they are rejected, and returns the errors.
func (d *diskDrill) fill() (rejections []error) {
	for _, size := range []int{100_000, 2000} {
		for rejected := 0; rejected < 2; {
			if err := d.publish(size); err != nil {
				rejections, rejected = append(rejections, err), rejected+1
			}
		}
	}
	d.t.Logf("%d messages accepted", len(d.owed))
	d.logDisks()
	return rejections
}

func (d *diskDrill) logDisks() {
	for _, b := range d.fleet.Boxes {
		out, _ := exec.CommandContext(context.Background(), "sh", "-c", `cd "$0" && df -k . | tail -n 1 && du -ak -t 100k .`, b.Dir).CombinedOutput()
		d.t.Logf("disk of %s in KiB: %s", b.Name, strings.Join(strings.Fields(string(out)), " "))
	}
}

// command runs a command on the first node's data directory until it succeeds.
func (d *diskDrill) command(args ...string) (output string) {
	await(d.t, "signalbox "+strings.Join(args, " "), func() error {
		out, err := exec.CommandContext(d.t.Context(), builder.Binary(d.t), append(args, "--dir", d.fleet.Boxes[0].Dir)...).CombinedOutput()
		output = string(out)
		if err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		return nil
	})
	return output
}

func (d *diskDrill) stopAtReserve() {
	for _, err := range d.fill() {
		if codeOf(err) != "topic.full" {
			d.t.Errorf("a publisher got %v, want topic.full", err)
		}
	}
	if len(d.owed) < 50 {
		d.t.Errorf("only %d messages were accepted", len(d.owed))
	}
	await(d.t, "advice in the status", func() error {
		_ = d.publish(100_000) // compacting the log may have made space
		s, err := d.admin().Call(d.t.Context(), statusapi.GetStatus, wire.None{})
		if text := fmt.Sprintf("%+v", s.Health); err == nil && !strings.Contains(text, "publishing resumes automatically") {
			err = errors.New(text)
		}
		return err
	})
	d.command("set", "outgoing", "api", "description=configuration changes still work")
	if out := d.command("storage"); !strings.Contains(out, fmt.Sprint(" ", len(d.owed), " ")) || !strings.Contains(out, "dead letters") {
		d.t.Errorf("storage does not list %d messages and the dead letters:\n%s", len(d.owed), out)
	}
}

func (d *diskDrill) shrinkFollower() {
	var follower string
	await(d.t, "all replicas to join", func() error {
		group, err := d.admin().Call(d.t.Context(), placementapi.ShowODBGroup, wire.None{})
		if err != nil || group.Spare != 1 {
			return fmt.Errorf("the group is %+v: %w", group, err)
		}
		follower = group.Members[slices.IndexFunc(group.Members, func(m placementapi.ODBMember) bool { return !m.Leader })].Name
		return nil
	})
	for _, b := range d.fleet.Boxes {
		size := "size=1g"
		if b.Name == follower {
			size = "size=48m"
		}
		must(d.t, exec.CommandContext(d.t.Context(), "mount", "-o", "remount,"+size, b.Dir).Run())
	}
	await(d.t, "a message", func() error { return d.publish(100) })
	d.stopAtReserve()
	if s, err := d.admin().Call(d.t.Context(), statusapi.GetStatus, wire.None{}); err != nil || s.ODBGroup.Spare != 1 {
		d.t.Errorf("a replica has stopped: %+v, %v", s.ODBGroup, err)
	}
}

func (d *diskDrill) fillWhileRunning() {
	d.fill()
	for _, b := range d.fleet.Boxes {
		b.FillDisk()
	}
}

func (d *diskDrill) fillWhileStopped() {
	d.fill()
	for _, b := range d.fleet.Boxes {
		must(d.t, b.Stop())
		b.FillDisk()
	}
	d.fleet.Start(d.fleet.Boxes...)
	d.command("topics")
}

func (d *diskDrill) upgradeWhenFull() {
	d.fill()
	for _, b := range d.fleet.Boxes {
		// One member of a group can still be writable, and then deletes its write-ahead logs when it stops.
		// That release has no reserve, so nothing can open its files if another program takes this space.
		if len(d.fleet.Boxes) > 1 {
			b.FillDisk()
		}
		_ = b.Stop() // it may report the full disk
		if len(d.fleet.Boxes) == 1 {
			b.FillDisk()
		}
	}
	d.logDisks()
	d.fleet.Upgrade(builder.Binary(d.t))
	d.fleet.Start(d.fleet.Boxes...)
	d.command("topics")
}

func (d *diskDrill) purgeWhenFull() {
	d.upgradeWhenFull()
	d.command("storage", "free")
	d.command("topics", "purge", "in", "--yes")
	d.owed = nil
}

func (d *diskDrill) drain() {
	started := time.Now()
	d.receiverUp.Store(true)
	empty := func() error {
		all, err := d.admin().List(d.t.Context(), topicapi.ListSubscriptions, wire.None{})
		if err == nil && (len(all) != 1 || all[0].Depth+all[0].DeadLetters > 0) {
			err = fmt.Errorf("the subscriptions are %+v", all)
		}
		return err
	}
	await(d.t, "an empty backlog", empty)
	d.t.Logf("drained after %s", time.Since(started).Round(time.Second))
	for range d.fleet.Boxes {
		await(d.t, "publishing to resume", func() error { return d.publish(100_000) })
	}
	await(d.t, "an empty backlog", empty)
	for _, n := range d.owed {
		if _, ok := d.received.Load(n); !ok {
			d.t.Errorf("message %d was accepted and never delivered", n)
		}
	}
	report, err := d.admin().Call(d.t.Context(), placementapi.CheckODB, wire.None{})
	must(d.t, err)
	for _, f := range report.Findings {
		if f.Level == odb.FindingFault && f.Check != "disk" {
			d.t.Errorf("odb check: %+v", f)
		}
	}
}
