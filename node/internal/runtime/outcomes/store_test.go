package outcomes

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/storage/durable"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

func openODB(t *testing.T) *sqldb.DB {
	t.Helper()
	db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite"), Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.Close() })
	return db
}

func newStore(db Database, dir string) *Store {
	return New(Config{
		Node: "n", Dir: dir, ODB: db, Now: time.Now, Log: slog.New(slog.DiscardHandler),
		Cipher: durable.New(durable.Config{Ring: sharedRing()}), RequireUpgraded: func(context.Context, string) error { return nil },
		ContentRule: func(string) api.ContentRule { return api.ContentRule{} },
	})
}

func delivery() *service.Call {
	return &service.Call{CID: odb.NewID(), Service: "s", Message: &service.Message{ID: "m", Source: "in"}}
}

// attempt runs a call with one write, and reports whether the write was sent and the call succeeded.
func attempt(ctx context.Context, s *Store, c *service.Call, o service.WriteOutcome) (sent, ok bool) {
	tracker := s.Track(c)
	end, err := tracker.RecordWrite(ctx, service.DeviceWrite{})
	if sent = end != nil; sent {
		end(o)
	}
	ok = err == nil && o == service.WriteExecuted
	tracker.End(ctx, !ok)
	return sent, ok
}

func listLost(t *testing.T, s *Store, want int) []outcomeapi.OnceRecord {
	t.Helper()
	s.outbox.flush(func(c odb.OnceChange) error { return s.change(t.Context(), c) })
	page, err := s.List(t.Context(), outcomeapi.ListOnceInput{Lost: true, Limit: 10}, content.For(odb.Admin, odb.Admin))
	if err != nil || len(page.Items) != want {
		t.Fatalf("listed %+v, %v; want %d", page, err, want)
	}
	return page.Items
}

func TestAnotherNodeDoesNotRepeatAWrite(t *testing.T) {
	testkit.NoRerun(t)
	db, ctx := openODB(t), t.Context()
	for name, call := range map[string]func() *service.Call{
		"message":  delivery,
		"job":      func() *service.Call { return &service.Call{CID: odb.NewID(), Job: &service.Job{Run: "r"}} },
		"notifier": func() *service.Call { return &service.Call{CID: odb.NewID(), Channel: "alert", RepeatID: "i"} },
	} {
		stalled, s := newStore(db, t.TempDir()).Track(call()), newStore(db, t.TempDir())
		end, _ := stalled.RecordWrite(ctx, service.DeviceWrite{})
		if sent, ok := attempt(ctx, s, call(), service.WriteExecuted); sent || ok {
			t.Errorf("%s: after the takeover, sent %t and succeeded %t", name, sent, ok)
		}
		end(service.WriteExecuted)
		stalled.End(ctx, false)
		if _, err := s.Settle(ctx, outcomeapi.OnceDecision{Key: listLost(t, s, 1)[0].Key}); err != nil {
			t.Fatal(err)
		}
		if sent, ok := attempt(ctx, s, call(), service.WriteExecuted); sent || !ok {
			t.Errorf("%s: after settling, sent %t and succeeded %t", name, sent, ok)
		}
	}
	if left, err := db.ListOnces(ctx, odb.OnceQuery{After: retainedPrefix}); err != nil || len(left) > 0 {
		t.Errorf("left %+v, %v", left, err)
	}
}

func TestWritesWithoutTheODB(t *testing.T) {
	testkit.NoRerun(t)
	down, dir, ctx := openODB(t), testkit.DataDir(t), t.Context()
	down.Close()
	s := newStore(down, dir)
	for range 2 {
		if sent, _ := attempt(ctx, s, delivery(), service.WriteExecuted); !sent {
			t.Fatal("the write was not sent")
		}
	}
	s.Track(delivery()).RecordWrite(ctx, service.DeviceWrite{}) // the node then crashes
	if sent, _ := attempt(ctx, newStore(down, dir), delivery(), service.WriteExecuted); sent {
		t.Error("the write was repeated after a restart")
	}
	listLost(t, newStore(openODB(t), dir), 1)
	if files, _ := os.ReadDir(dir); len(files) > 0 {
		t.Errorf("left %v", files)
	}
}

func TestListsRequestsButNoSignIn(t *testing.T) {
	s := newStore(openODB(t), t.TempDir())
	if err := s.change(t.Context(), odb.OnceChange{To: odb.Once{Key: "sign-in/x", Holder: odb.NewID(), State: odb.OnceLost}}); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		attempt(t.Context(), s, &service.Call{CID: "chosen-by-the-client"}, service.WriteUnknown)
	}
	listLost(t, s, 2)
	if _, err := s.Release(t.Context(), outcomeapi.OnceDecision{Key: "sign-in/x", Force: true}); odb.KindOf(err) != odb.NotFound {
		t.Errorf("release of a sign-in: %v", err)
	}
}

type fixedLog struct {
	Messages
	page messageapi.Messages
	file string // CHANNEL/MESSAGE
}

func (f fixedLog) FailedFiles(context.Context) func(string, string) bool {
	return func(channel, message string) bool { return channel+"/"+message == f.file }
}

func (f fixedLog) List(context.Context, messageapi.MessageQuery, content.Permission) (messageapi.Messages, error) {
	return f.page, nil
}

func TestResultIsRetainedUntilResolved(t *testing.T) {
	s, c, ctx := newStore(openODB(t), t.TempDir()), delivery(), t.Context()
	tracker := s.Track(c).(*Tracker)
	tracker.Used("k", []byte("1"))
	tracker.End(ctx, true)
	for i, page := range []messageapi.Messages{{}, {Items: []messageapi.Message{{CID: c.CID}}}, {Coverage: api.Coverage{Missing: []string{"b"}}}, {}} {
		s.cfg.Now = func() time.Time { return time.Now().AddDate(i, 0, 0) }
		if err := s.Prune(ctx, fixedLog{page: page}, nil); err != nil {
			t.Fatal(err)
		}
		if _, found, err := s.Track(delivery()).(*Tracker).Retained(ctx, "k"); err != nil || found != (i < 3) {
			t.Errorf("after %d years: retained %t, %v", i, found, err)
		}
	}
	if before, after := s.expiryWarning(ctx, messageapi.Message{At: time.Now().Add(-time.Hour)}), s.expiryWarning(ctx, messageapi.Message{At: time.Now()}); before == nil || after != nil {
		t.Errorf("warnings for messages from before and after the upgrade: %v, %v", before, after)
	}
}

func TestUnlistedFailedFileRetainsItsResult(t *testing.T) {
	snap, err := odb.NewSnapshot(1, []odb.Definition{
		{ID: "c1", Kind: "channel", Name: "in", Version: 1, Spec: []byte(`{"transport":"file","connection":"inbox","service":"s"}`)},
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, id := range []string{"m", strings.Repeat("m", 2*maxSource)} {
		s, c, ctx := newStore(openODB(t), t.TempDir()), delivery(), t.Context()
		s.snapshot.Store(snap)
		c.Channel, c.Message.ID = "file", id
		tracker := s.Track(c).(*Tracker)
		tracker.Used("k", []byte("1"))
		tracker.End(ctx, true)
		s.cfg.Now = func() time.Time { return time.Now().AddDate(0, 1, 0) }
		for _, file := range []string{id, "other"} {
			if err := s.Prune(ctx, fixedLog{file: "c1/" + file}, nil); err != nil {
				t.Fatal(err)
			}
			if _, found, err := s.Track(c).(*Tracker).Retained(ctx, "k"); err != nil || found != (file == id) {
				t.Errorf("with the failed file %.9s: retained %t, %v", file, found, err)
			}
		}
	}
}

func TestResultCanBeCorrected(t *testing.T) {
	db, ctx := openODB(t), t.Context()
	s := newStore(db, t.TempDir())
	o := odb.Once{Key: "k", Holder: Holder("n", delivery()), State: odb.OnceDone, Left: time.Hour, Answer: []byte("1")}
	tracker := s.Track(delivery()).(*Tracker)
	if err := s.change(ctx, odb.OnceChange{To: o}, s.retain("k", o.Answer, tracker.message)); err != nil {
		t.Fatal(err)
	}
	in := outcomeapi.OnceDecision{Key: "k", Result: []byte("2")}
	if _, err := s.Settle(ctx, in); odb.KindOf(err) != odb.Conflict {
		t.Errorf("without force: %v", err)
	}
	in.Force = true
	if d, err := s.Settle(ctx, in); err != nil || len(d.waiting) != 1 {
		t.Fatalf("%d messages continue: %v", len(d.waiting), err)
	}
	wantResult(t, s, "k", "2")
}
