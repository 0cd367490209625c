package replica

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
	"signalbox.internal/odb/internal/sqlitefile"
	"signalbox.internal/odb/sqldb"
)

func (b *testNode) salvage(t *testing.T) (odb.SalvageReport, error) {
	return Salvage(t.Context(), b.cfg.ID, b.cfg.Folder, sqldb.SalvageConfig{Log: slog.New(slog.DiscardHandler)})
}

// publishOrders stores messages that each fill a page.
func (b *testNode) publishOrders(t *testing.T, from, to int) {
	var all []odb.Publication
	for n := from; n <= to; n++ {
		all = append(all, odb.Publication{Queues: []odb.QueueLimit{{Queue: "q"}}, Body: bytes.Repeat(fmt.Appendf(nil, "order %03d;", n), 60)})
	}
	_, err := b.Enqueue(t.Context(), all)
	must(t, err)
}

// zeroPage overwrites the root page of a table, or else the page with a text. It returns the file's new content.
func (b *testNode) zeroPage(t *testing.T, name, target string) []byte {
	path := filepath.Join(b.cfg.Folder, name)
	content, err := os.ReadFile(path)
	must(t, err)
	file, err := sqlitefile.Open(path)
	must(t, err)
	roots, _ := file.Schema()
	file.Close()
	page := int(roots[target]) - 1
	if page < 0 {
		page = bytes.LastIndex(content, []byte(target)) / 1024
	}
	clear(content[page*1024:][:1024])
	must(t, os.WriteFile(path, content, 0o600))
	return content
}

// After a crash, the newest changes are only in the log.
func TestSalvageSoleReplica(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Sequential(t)
	t.Parallel()
	for name, tc := range map[string]struct {
		file, target string
		messages     int
		recentLost   bool
	}{
		"message":      {"state.sqlite", "order 010;", 28, false},
		"header":       {"state.sqlite", "SQLite format", 29, false},
		"position":     {"state.sqlite", "replay_position", 29, false},
		"log header":   {logFile, "SQLite format", 29, false},
		"applied log":  {logFile, "order 017;", 29, false},
		"required log": {logFile, "order 025;", 20, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx, b := t.Context(), newTestNode(t, "one", large)
			must(t, b.Begin(ctx, b.address))
			token := odb.Token{ID: odb.NewID(), Account: "admin", Role: odb.Admin, Hash: strings.Repeat("ab", 32)}
			must(t, errors.Join(b.CreateAccount(ctx, odb.Account{Name: "admin", Role: odb.Admin}), b.CreateToken(ctx, token)))
			b.publishOrders(t, 1, 12)
			b.writeAndCompact(t, "1")
			b.publishOrders(t, 13, 20)
			must(t, b.Close())
			state := b.truncateFile(t, "state.sqlite", 1)
			b.open(t)
			b.publishOrders(t, 21, 30)
			must(t, errors.Join(b.SettleQueued(ctx, []odb.Settlement{{Queue: "q", Seq: 1}}), b.DeleteToken(ctx, token.ID), b.Close()))
			must(t, os.WriteFile(filepath.Join(b.cfg.Folder, "state.sqlite"), state, 0o600))
			damaged := b.zeroPage(t, tc.file, tc.target)

			report, err := b.salvage(t)
			must(t, err)
			retained, err := os.ReadFile(filepath.Join(report.Retained, filepath.Base(b.cfg.Folder), tc.file))
			if err != nil || !bytes.Equal(retained, damaged) || report.RecentLost != tc.recentLost || report.Paused != tc.recentLost {
				t.Errorf("the report is %+v, %v", report, err)
			}
			if again, err := b.salvage(t); err != nil || !again.Intact {
				t.Errorf("the second salvage: %+v, %v", again, err)
			}
			b.open(t)
			if messages, err := b.ReadQueue(ctx, odb.QueueQuery{Queue: "q"}); err != nil || len(messages) != tc.messages {
				t.Errorf("%d messages, %v; want %d", len(messages), err, tc.messages)
			}
			if _, err := b.TokenByHash(ctx, token.Hash); odb.KindOf(err) != odb.NotFound {
				t.Errorf("the revoked token: %v", err)
			}
			must(t, b.SetMark(ctx, "m", "2"))
		})
	}
}

func TestSoleReplicaDeliversAroundDamage(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	ctx, b := t.Context(), newTestNode(t, "one", large)
	must(t, b.Begin(ctx, b.address))
	b.publishOrders(t, 1, 20)
	b.writeAndCompact(t, "1")
	must(t, b.Close())
	b.zeroPage(t, "state.sqlite", "order 010;")
	b.open(t)
	messages, err := b.ReadQueue(ctx, odb.QueueQuery{Queue: "q"})
	if err != nil || len(messages) != 19 || !b.Damaged() {
		t.Fatalf("%d messages, %v", len(messages), err)
	}
	for _, m := range messages {
		must(t, b.SettleQueued(ctx, []odb.Settlement{{Queue: "q", Seq: m.Seq}}))
	}
	two := newTestNode(t, "two")
	if _, err := b.PurgeQueue(ctx, "q", 10); !errors.Is(err, odb.ErrDamaged) || !errors.Is(b.Add(ctx, "two", two.address), odb.ErrDamaged) {
		t.Errorf("a purge or a join is not rejected: %v", err)
	}
	must(t, b.Close())
	if report, err := b.salvage(t); err != nil || !slices.Equal(report.Channels, []odb.ChannelLoss{{ID: "q", Messages: 1}}) {
		t.Fatalf("the report is %+v, %v", report, err)
	}
	b.open(t)
	must(t, b.Add(ctx, "two", two.address))
	two.has(t, "1")
	if messages, err := two.ReadQueue(ctx, odb.QueueQuery{Queue: "q"}); err != nil || len(messages) > 0 {
		t.Errorf("%d messages remain, %v", len(messages), err)
	}
	must(t, b.Close())
	if _, err := b.salvage(t); !errors.Is(err, ErrNotSoleMember) {
		t.Errorf("with two members: %v", err)
	}
	b.open(t)
}

func TestLostLogCommitsNeedSalvage(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	ctx, b := t.Context(), newTestNode(t, "one", large)
	must(t, b.Begin(ctx, b.address))
	b.writeAndCompact(t, "1")
	b.publishOrders(t, 1, 5)
	path := filepath.Join(b.cfg.Folder, logFile+"-wal")
	wal, err := os.ReadFile(path)
	must(t, errors.Join(err, b.Close()))
	clear(wal[:512])
	must(t, os.WriteFile(path, wal, 0o600))
	if _, err := b.openInstance(ctx); !strings.Contains(fmt.Sprint(err), "odb salvage") {
		t.Fatalf("opening the damaged log: %v", err)
	}
	if report, err := b.salvage(t); err != nil || !report.RecentLost {
		t.Fatalf("the report is %+v, %v", report, err)
	}
	b.open(t)
	must(t, b.SetMark(ctx, "m", "2"))
}

func TestSalvageLastSurvivor(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	ctx, all := t.Context(), newGroup(t, large)
	b := all[1]
	b.publishOrders(t, 1, 5)
	must(t, b.SetMark(ctx, "m", "1"))
	b.has(t, "1")
	must(t, errors.Join(all[0].Close(), all[2].Close()))
	path := filepath.Join(b.cfg.Folder, logFile+"-wal")
	wal, err := os.ReadFile(path)
	must(t, errors.Join(err, b.Close()))
	cfg := sqldb.SalvageConfig{Log: slog.New(slog.DiscardHandler)}
	if report, err := SalvageSurvivor(ctx, b.cfg.ID, b.cfg.Folder, cfg); err != nil || !report.Intact {
		t.Fatalf("before the damage: %+v, %v", report, err)
	}
	clear(wal[:512])
	must(t, os.WriteFile(path, wal, 0o600))
	if _, err := b.openInstance(ctx); !strings.Contains(fmt.Sprint(err), "odb salvage") {
		t.Fatalf("opening the damaged log: %v", err)
	}
	if _, err := b.salvage(t); !strings.Contains(fmt.Sprint(err), "--last-survivor") {
		t.Fatalf("a plain salvage: %v", err)
	}
	if report, err := SalvageSurvivor(ctx, b.cfg.ID, b.cfg.Folder, cfg); err != nil || !report.RecentLost || !report.Paused {
		t.Fatalf("the report is %+v, %v", report, err)
	}
	b.open(t)
	must(t, b.SetMark(ctx, "m", "2"))
	for _, returned := range []*testNode{all[0], all[2]} {
		returned.open(t)
		testkit.Succeeds(t, func() error { return b.Add(ctx, returned.cfg.ID, returned.address) })
		testkit.Eventually(t, "the lost member to follow", reads(returned, "2"))
	}
	if messages, err := b.ReadQueue(ctx, odb.QueueQuery{Queue: "q"}); err != nil || len(messages) != 5 {
		t.Errorf("%d messages, %v; want 5", len(messages), err)
	}
}
