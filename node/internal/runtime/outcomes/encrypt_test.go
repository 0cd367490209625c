package outcomes

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/storage/durable"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/odb"
)

const pin = "PIN-52525"

// sharedRing is the key ring of all stores that do not rotate keys.
var sharedRing = sync.OnceValue(func() *security.Keyring {
	dir, err := os.MkdirTemp("", "outcomes")
	if err != nil {
		panic(err)
	}
	defer os.RemoveAll(dir)
	ring, err := security.OpenKeyring(filepath.Join(dir, "secrets.keys"))
	if err != nil {
		panic(err)
	}
	return ring
})

// useNewRing gives s its own keys, and returns the store that rotates them.
func useNewRing(t *testing.T, s *Store, db odb.Durable) (*security.Keyring, *durable.Store) {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "keys")
	mustSucceed(t, os.Mkdir(dir, 0o700))
	ring, err := security.OpenKeyring(filepath.Join(dir, "secrets.keys"))
	mustSucceed(t, err)
	store := durable.New(durable.Config{ODB: durable.FixedODB{Store: db}, Ring: ring, External: func() durable.External { return s }})
	s.cfg.Cipher = store
	return ring, store
}

func mustSucceed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// plaintextODB stores records unencrypted, as earlier releases did.
type plaintextODB struct {
	Database
	store *Store
}

func (db plaintextODB) ChangeOnces(ctx context.Context, changes []odb.OnceChange) error {
	for i, c := range changes {
		if d := detailsOf(c.To); d.Encrypted != nil {
			db.store.decrypt(ctx, &d)
			changes[i].To.Answer = d.encode()
		}
	}
	return db.Database.ChangeOnces(ctx, changes)
}

// writePins sends the pin to two addresses, and returns how many writes were sent. The first has the given outcome,
// so an unknown one gets a warning that quotes the second.
func writePins(ctx context.Context, s *Store, first service.WriteOutcome) (sent int, err error) {
	tracker := s.Track(delivery())
	for i, outcome := range []service.WriteOutcome{first, service.WriteExecuted} {
		var end func(service.WriteOutcome)
		end, err = tracker.RecordWrite(ctx, service.DeviceWrite{Connection: "plc", Target: fmt.Sprint(i), Value: []byte(pin), Text: pin})
		if end != nil {
			sent++
			end(outcome)
		}
	}
	tracker.End(ctx, true)
	return sent, err
}

// storedText returns all details in the ODB and in the outbox.
func storedText(t *testing.T, s *Store) string {
	t.Helper()
	var text strings.Builder
	all, _ := s.cfg.ODB.ListOnces(t.Context(), odb.OnceQuery{Limit: 1000}) // the ODB may be closed
	for _, o := range all {
		text.Write(o.Answer)
	}
	restarted := outbox{dir: s.cfg.Dir, log: s.cfg.Log}
	for _, o := range restarted.writes() {
		text.Write(o.Answer)
	}
	return text.String()
}

func wantEncrypted(t *testing.T, s *Store) {
	t.Helper()
	if text := storedText(t, s); !strings.Contains(text, `"encrypted"`) || strings.Contains(text, pin) || strings.Contains(text, digest(pin)) {
		t.Errorf("want no pin and no digest of it in %s", text)
	}
}

// wantPinFor checks the one unknown outcome with and without the permission.
func wantPinFor(t *testing.T, s *Store) {
	t.Helper()
	if r := listLost(t, s, 1)[0]; r.Value != pin || r.Withheld != "" || !strings.Contains(r.Warning, "starting with plc 1 = "+pin+". Releasing") {
		t.Errorf("with the permission: %+v", r)
	}
	wantWithheld(t, s, content.Permission{}, outcomeapi.WithheldRole)
}

func wantWithheld(t *testing.T, s *Store, p content.Permission, why string) {
	t.Helper()
	page, err := s.List(t.Context(), outcomeapi.ListOnceInput{Lost: true, Limit: 10}, p)
	mustSucceed(t, err)
	text, err := json.Marshal(page)
	mustSucceed(t, err)
	if len(page.Items) != 1 || page.Items[0].Withheld != why || page.Items[0].Warning == "" || strings.Contains(string(text), pin) {
		t.Errorf("want one record with a warning and the value withheld by %s, got %s", why, text)
	}
}

func TestWrittenValuesAreEncryptedAndNeedThePermission(t *testing.T) {
	s := newStore(openODB(t), t.TempDir())
	writePins(t.Context(), s, service.WriteUnknown)
	wantEncrypted(t, s)
	wantPinFor(t, s)
	d, err := s.Settle(t.Context(), outcomeapi.OnceDecision{Key: listLost(t, s, 1)[0].Key})
	if err != nil || strings.Contains(fmt.Sprint(d.Record), pin) {
		t.Errorf("decided %+v, %v", d.Record, err)
	}
	wantEncrypted(t, s)
	if sent, _ := writePins(t.Context(), s, service.WriteExecuted); sent != 0 { // an operator must confirm both
		t.Errorf("the redelivery has sent %d writes", sent)
	}
	wantEncrypted(t, s)
}

func TestEveryWarningHidesItsWrites(t *testing.T) {
	const writes = `plc 1 = ". Settle it, starting with ` + pin + `"`
	for _, form := range []string{
		"the service continued after this write, starting with %s. Releasing sends it out of order",
		"the resumed call stopped before its write 2, which may repeat an earlier one. Recorded and not yet matched: %s. " +
			"Settle it if the device already has this write; release it to send it now, after those",
		"the resumed call ended, but may have omitted: %s. Settle it if the device needs no more writes; release it to run the service again",
		"%s",
	} {
		d := details{Held: fmt.Sprintf(form, writes)}
		for range 2 {
			d.extractWrites()
			if d.Held != fmt.Sprintf(form, omittedWrites) || d.Writes != writes {
				t.Errorf("got the warning %q and the writes %q", d.Held, d.Writes)
			}
		}
	}
}

func TestMessageSettingsHideWrittenValues(t *testing.T) {
	admin := content.For(odb.Admin, odb.Admin)
	for name, rule := range map[string]api.ContentRule{"content=none": {Hidden: true}, "redact": {Redact: []string{"pin"}}} {
		t.Run(name, func(t *testing.T) {
			hide := func(string) api.ContentRule { return rule }
			later := newStore(openODB(t), t.TempDir())
			writePins(t.Context(), later, service.WriteUnknown)
			show := later.cfg.ContentRule
			later.cfg.ContentRule = hide
			wantWithheld(t, later, admin, outcomeapi.WithheldSettings)

			s := newStore(openODB(t), t.TempDir())
			s.cfg.ContentRule, s.cfg.ODB = hide, plaintextODB{s.cfg.ODB, s}
			writePins(t.Context(), s, service.WriteUnknown)
			if text := storedText(t, s); strings.Contains(text, pin) {
				t.Errorf("stored %s", text)
			}
			s.cfg.ContentRule = show
			wantWithheld(t, s, admin, outcomeapi.WithheldSettings)
		})
	}
}

func TestPlaintextRecordsAreEncryptedByARotation(t *testing.T) {
	db, ctx := openODB(t), t.Context()
	s := newStore(db, t.TempDir())
	s.cfg.ODB = plaintextODB{db, s}
	writePins(ctx, s, service.WriteUnknown)
	released := fmt.Sprintf(`"value":%q,"text":%q`, digest(pin), pin)
	if text := storedText(t, s); !strings.Contains(text, released) || strings.Contains(text, "encrypted") {
		t.Fatalf("not the form of earlier releases: %s", text)
	}
	wantPinFor(t, s)
	s.cfg.ODB = db
	version := listLost(t, s, 1)[0].Version
	if changed, _, err := s.Reencrypt(ctx); changed != 2 || err != nil {
		t.Errorf("encrypted %d records, want 2: %v", changed, err)
	}
	wantEncrypted(t, s)
	wantPinFor(t, s)
	if got := listLost(t, s, 1)[0].Version; got != version {
		t.Errorf("the version has changed from %s to %s", version, got)
	}
}

func TestRecordsOutliveTheirKey(t *testing.T) {
	db, ctx := openODB(t), t.Context()
	s := newStore(db, t.TempDir())
	ring, store := useNewRing(t, s, db)
	writePins(ctx, s, service.WriteUnknown)
	const onces = 2*pageSize + 1
	keys := details{confidential: confidential{Keys: []api.BusinessKey{{Name: "patient", Value: pin}}}}
	for i := range onces {
		o := odb.Once{Key: fmt.Sprint("k", i), Holder: holder("n", "v", "other", ""), State: odb.OnceLost, Left: time.Hour, Answer: keys.encode()}
		mustSucceed(t, s.change(ctx, odb.OnceChange{To: o}))
	}
	wantEncrypted(t, s)
	old := ring.Primary()
	_, err := ring.Rotate()
	mustSucceed(t, err)
	if byKey, _, err := store.KeyUsage(ctx); byKey[old] != onces+2 {
		t.Errorf("before the rotation, the keys are used by %v: %v", byKey, err)
	}
	for _, want := range []int{onces + 2, 0} {
		if r, err := store.Reencrypt(ctx, 0); !r.Finished || r.Values != want || r.Unreadable != 0 {
			t.Fatalf("re-encrypted %+v, want %d values: %v", r, want, err)
		}
	}
	mustSucceed(t, ring.Forget(old))
	page, err := s.List(ctx, outcomeapi.ListOnceInput{Lost: true, Limit: 1000}, content.For(odb.Admin, odb.Admin))
	if len(page.Items) != onces+1 {
		t.Fatalf("listed %d records: %v", len(page.Items), err)
	}
	for _, r := range page.Items {
		if r.Value != pin && fmt.Sprint(r.Keys) != "[{patient "+pin+"}]" {
			t.Errorf("listed %+v", r)
		}
	}
}

func TestOutboxIsEncryptedAndFollowsARotation(t *testing.T) {
	testkit.NoRerun(t)
	down, db, ctx := openODB(t), openODB(t), t.Context()
	down.Close()
	s := newStore(down, testkit.DataDir(t))
	ring, _ := useNewRing(t, s, db)
	if sent, _ := writePins(ctx, s, service.WriteUnknown); sent != 2 {
		t.Fatalf("sent %d writes without the ODB, want 2", sent)
	}
	wantEncrypted(t, s)
	old := ring.Primary()
	_, err := ring.Rotate()
	mustSucceed(t, err)
	s.cfg.ODB = db
	listLost(t, s, 1)
	mustSucceed(t, ring.Forget(old))
	wantPinFor(t, s)
}

func TestWritesAreNotRepeatedWithoutTheKey(t *testing.T) {
	db, ctx := openODB(t), t.Context()
	writer, s := newStore(db, t.TempDir()), newStore(db, t.TempDir())
	useNewRing(t, writer, db)
	writePins(ctx, writer, service.WriteUnknown)
	wantWithheld(t, s, content.For(odb.Admin, odb.Admin), outcomeapi.WithheldKey)
	if sent, err := writePins(ctx, s, service.WriteExecuted); sent != 0 || err == nil {
		t.Errorf("before the decision, sent %d writes: %v", sent, err)
	}
	if changed, unreadable, err := s.Reencrypt(ctx); changed != 0 || unreadable != 2 || err != nil {
		t.Errorf("changed %d records and found %d unreadable ones: %v", changed, unreadable, err)
	}
	wantPinFor(t, writer)
	_, err := s.Settle(ctx, outcomeapi.OnceDecision{Key: listLost(t, s, 1)[0].Key})
	mustSucceed(t, err)
	if sent, err := writePins(ctx, s, service.WriteExecuted); sent != 0 || !strings.Contains(fmt.Sprint(err), "cannot decrypt") {
		t.Errorf("after the decision, sent %d writes: %v", sent, err)
	}
}
