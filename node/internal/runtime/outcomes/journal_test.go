package outcomes

import (
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/odb"
)

// writeAll runs a call that writes values, each VALUE or VALUE@CONNECTION, to one address and catches all
// errors. It ends at the value 9, whose response is lost. It returns the values that were sent.
func writeAll(t *testing.T, s *Store, c *service.Call, values string) (sent string) {
	t.Helper()
	tracker, failed := s.Track(c), false
	for word := range strings.FieldsSeq(values) {
		value, connection, _ := strings.Cut(word, "@")
		end, err := tracker.RecordWrite(t.Context(), service.DeviceWrite{Service: c.Service, Connection: connection, Value: []byte(value)})
		failed = failed || err != nil
		if end == nil {
			continue
		}
		sent += value
		if value == "9" {
			failed = true
			break
		}
		end(service.WriteExecuted)
	}
	tracker.End(t.Context(), failed)
	return sent
}

func TestReplaySkipsOnlyTheSameWrite(t *testing.T) {
	testkit.NoRerun(t)
	db := openODB(t)
	type step struct{ decision, writes, sent string }
	for name, steps := range map[string][]step{
		"same":             {{"settle", "1 9 1", "1"}},
		"omitted":          {{"settle", "9 3", ""}, {"settle", "9 3", "3"}},
		"inserted":         {{"settle", "7 1 9 3", ""}, {"release", "7 1 9 3", "73"}},
		"reordered":        {{"settle", "9 1 3", ""}, {"settle", "9 1 3", ""}, {"settle", "9 1 3", "3"}},
		"other connection": {{"settle", "1@b 9@b 3@b", ""}, {"settle", "1@b 9@b 3@b", ""}, {"settle", "1@b 9@b 3@b", "3"}},
		"varying value":    {{"settle", "4 9 3", ""}, {"settle", "5 9 3", ""}, {"settle", "6 9 3", "3"}},
		"legacy same":      {{"settle", "1 9 3", "3"}},
		"legacy inserted":  {{"settle", "7 1 9 3", ""}, {"release", "7 1 9 3", "73"}},
	} {
		s, c := newStore(db, t.TempDir()), delivery()
		c.Message.ID = name
		writeAll(t, s, c, "1 9")
		if strings.HasPrefix(name, "legacy") {
			stripJournals(t, s)
		}
		for i, step := range steps {
			decide := s.Settle
			if step.decision == "release" {
				decide = s.Release
			}
			if _, err := decide(t.Context(), outcomeapi.OnceDecision{Key: listLost(t, s, 1)[0].Key}); err != nil {
				t.Fatal(name, err)
			}
			if sent := writeAll(t, s, resendOf(c), step.writes); sent != step.sent {
				t.Fatalf("%s, step %d: sent %q, want %q", name, i, sent, step.sent)
			}
		}
		if left, _ := s.knownWrites(t.Context(), pageSize); len(left) > 0 {
			t.Fatalf("%s: %d records are left", name, len(left))
		}
	}
}

// stripJournals converts all writes to the format of release ab491c4.
func stripJournals(t *testing.T, s *Store) {
	t.Helper()
	all, _ := s.knownWrites(t.Context(), pageSize)
	for _, o := range all {
		d := detailsOf(o)
		s.decrypt(t.Context(), &d)
		o.Answer = (&details{At: d.At, Connection: d.Connection, Target: d.Target, confidential: confidential{Value: d.Value}, Messages: d.Messages}).encode()
		if err := s.cfg.ODB.ChangeOnces(t.Context(), []odb.OnceChange{{To: o}}); err != nil {
			t.Fatal(err)
		}
	}
}

func TestUnlistedMessagesContinue(t *testing.T) {
	var log fixedLog
	for _, key := range []string{"k", "k2"} {
		log.page.Items = append(log.page.Items, messageapi.Message{ID: key, Code: "once.lost", Error: "the operation " + key + " started on node n"})
	}
	d := Decision{store: newStore(openODB(t), t.TempDir()), key: "k"}
	if resent, err := d.Continue(t.Context(), log, "", content.Permission{}); len(resent) != 1 || err != nil {
		t.Errorf("resent %d messages, want 1: %v", len(resent), err)
	}
}

func TestSettlingUnrecordedWritesRequiresForce(t *testing.T) {
	s := newStore(openODB(t), t.TempDir())
	s.hasDevices.Store(true)
	s.put(t.Context(), odb.OnceChange{To: odb.Once{Key: "k", Holder: "n old", State: odb.OnceLost}}, true)
	for _, force := range []bool{false, true} {
		if _, err := s.Settle(t.Context(), outcomeapi.OnceDecision{Key: "k", Result: []byte("1"), Force: force}); (err == nil) != force {
			t.Errorf("force %t: %v", force, err)
		}
	}
}
