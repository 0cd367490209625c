package consumer_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/folder"
	"signalbox.internal/node/internal/traffic/consumer"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/channelapi"
)

const quickPolls = `,"file":{"settle":"0s","every":"1s"}`

// deliverFiles writes files whose modification times have the order of their names.
func deliverFiles(t *testing.T, dir string, names ...string) {
	t.Helper()
	for _, name := range names {
		path := filepath.Join(dir, name)
		write(t, path, "{}")
		check(t, os.Chtimes(path, time.Now(), time.Now()))
		pass(time.Second)
	}
}

func fileNames(h *handler) (names []string) {
	for _, id := range h.calls() {
		name, _, _ := strings.Cut(id, "/")
		names = append(names, name)
	}
	return names
}

// watch starts the nodes a, b and c, each with one of the folders.
func watch(t *testing.T, h *handler, settings string, dirs ...string) (nodes []*rig) {
	t.Helper()
	names := []string{"a", "b", "c"}
	s := newStore(names...)
	for i, name := range names {
		nodes = append(nodes, run(t, name, s, folder.Connector{Own: dirs[i], Node: name}, h, settings))
	}
	return nodes
}

func consuming(nodes []*rig) []*rig {
	return slices.DeleteFunc(slices.Clone(nodes), func(r *rig) bool { return r.status().State != channelapi.ChannelUp })
}

func TestFilesOfASharedFolderRunInOrder(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Bubble(t, func(t *testing.T) {
		dir, h := t.TempDir(), exclusive(t, time.Minute)
		deliverFiles(t, dir, "1.json", "2.json", "3.json")
		nodes := watch(t, h, quickPolls, dir, dir, dir)
		pass(90 * time.Second)
		active := consuming(nodes)
		if len(active) != 1 {
			t.Fatalf("%d nodes consume, want 1", len(active))
		}
		active[0].link.cut.Store(true)
		pass(5 * time.Minute)
		wantList(t, "files", fileNames(h), "1.json", "2.json", "2.json", "3.json")
	})
}

func TestNodeThatStartsToShareAFolderWaitsForTheRunningFile(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Bubble(t, func(t *testing.T) {
		dir, s, h := t.TempDir(), newStore("a", "b"), exclusive(t, time.Minute)
		run(t, "a", s, folder.Connector{Own: dir, Node: "a"}, h, quickPolls)
		deliverFiles(t, dir, "1.json", "2.json")
		run(t, "b", s, folder.Connector{Own: dir, Node: "b"}, h, quickPolls)
		pass(5 * time.Minute)
		wantList(t, "files", fileNames(h), "1.json", "2.json")
	})
}

func TestOwnFoldersWorkOnEveryNode(t *testing.T) {
	testkit.NoRerun(t)
	for name, copied := range map[string]bool{"new folders": false, "copies of a shared folder": true} {
		t.Run(name, func(t *testing.T) {
			testkit.Bubble(t, func(t *testing.T) {
				dirs, h := []string{t.TempDir(), t.TempDir(), t.TempDir()}, &handler{}
				for i, dir := range dirs {
					if copied {
						write(t, filepath.Join(dir, "work", "a", "other", "x"), "")
						write(t, filepath.Join(dir, "work", "b", "other", "x"), "")
					}
					deliverFiles(t, dir, fmt.Sprint(i, ".json"))
				}
				for _, n := range watch(t, h, quickPolls, dirs...) {
					n.link.cut.Store(!copied) // they need no ODB
				}
				pass(30 * time.Second)
				wantList(t, "files", slices.Sorted(slices.Values(fileNames(h))), "0.json", "1.json", "2.json")
			})
		})
	}
}

func TestSettingsKeepFilesParallel(t *testing.T) {
	testkit.NoRerun(t)
	for _, settings := range []string{`,"file":{"oldest_first":false}`, `,"max_in_flight":2`} {
		testkit.Bubble(t, func(t *testing.T) {
			dir := t.TempDir()
			nodes := watch(t, &handler{}, settings, dir, dir, dir)
			pass(time.Minute)
			if got := len(consuming(nodes)); got != len(nodes) {
				t.Errorf("with %s, %d nodes consume, want all", settings, got)
			}
		})
	}
}

// orderedServices lets a test change whether the services need their messages in order.
type orderedServices struct {
	consumer.Services
	ordered *atomic.Bool
}

func (s orderedServices) Get(name string) (service.Info, bool) {
	info, ok := s.Services.Get(name)
	info.Ordered = s.ordered.Load()
	return info, ok
}

func TestQueueHasOneConsumerWhileItsServiceNeedsOrder(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		s, b, h := newStore("a", "b", "c"), &broker{}, exclusive(t, time.Second)
		var ordered atomic.Bool
		var nodes []*rig
		for _, name := range []string{"a", "b", "c"} {
			nodes = append(nodes, run(t, name, s, b, h, "", func(cfg *consumer.Config) { cfg.Services = orderedServices{cfg.Services, &ordered} }))
		}
		wantConsumers := func(want int) {
			t.Helper()
			pass(5 * time.Second)
			if got := len(consuming(nodes)); got != want {
				t.Errorf("%d nodes consume, want %d", got, want)
			}
		}
		wantConsumers(3)
		ordered.Store(true)
		wantConsumers(1)
		b.publish("", "1", "2", "3")
		wantConsumers(1)
		wantList(t, "calls", h.calls(), "1", "2", "3")
		ordered.Store(false)
		wantConsumers(3)
	})
}
