//go:build unix

package systems_test

import (
	"context"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/sourcetest"
)

// TestConformance covers the remote systems, and read-only channels on a local folder. Package
// sourcetest itself covers the other channels on local folders.
func TestConformance(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	for kind, start := range servers() {
		t.Run(kind, func(t *testing.T) {
			if kind != "sftp" {
				testkit.Needs(t, testkit.Chaos)
			}
			s, after := start(t), "delete"
			d := sourcetest.Driver{Full: testkit.In(testkit.Chaos), Bulk: 60, Keeper: true, Server: s.control, Order: sourcetest.FIFO, Single: true}
			if kind == "folder" {
				d.Settings, after = map[string]string{"file_roots": s.root}, "keep"
			}
			if kind == "smb" || kind == "ftps" { // 10,000 files take four to eight minutes
				d.FullBulk = 2500
			}
			d.NothingToForget = "the files themselves are the backlog, and the list of processed ones is in the ODB"
			d.ClaimsUntilRemoved = kind == "sftp" || kind == "ftps" // every node polls them with max_in_flight above 1
			d.NewQueue = func(t *testing.T, env sourcetest.Env) sourcetest.Queue { return s.queue(t, env, after) }
			sourcetest.Run(t, d)
		})
	}
}

func (s *server) queue(t *testing.T, env sourcetest.Env, after string) sourcetest.Queue {
	t.Helper()
	if err := s.store.mkdir(env.Name); err != nil {
		t.Fatal(err)
	}
	q := sourcetest.Queue{
		Channel: spec{"transport": "file", "file": spec{"settle": "0s", "every": "100ms", "after": after}},
		Publish: func(_ context.Context, messages []sourcetest.Message) error {
			for _, m := range messages {
				if err := s.store.put(path.Join(env.Name, m.ID+".json"), m.Body); err != nil {
					return err
				}
			}
			return nil
		},
	}
	if s.control == nil {
		q.Connection = s.spec(env.Name, 0)
		return q
	}
	q.Connection = s.spec(env.Name, env.Proxy(s.address))
	maps.Copy(q.Connection, spec{"timeout": env.Timeout("3s"), "ping_every": "1s"})
	q.Remaining = func(context.Context) (int, error) {
		names, err := s.store.walk(env.Name)
		return len(slices.DeleteFunc(names, func(name string) bool {
			return strings.HasPrefix(name, "failed/") || strings.HasPrefix(name, "discarded/") || !strings.HasSuffix(name, ".json")
		})), err
	}
	return q
}
