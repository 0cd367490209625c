package imap_test

import (
	"encoding/json"
	"errors"
	"testing"

	goimap "github.com/emersion/go-imap/v2"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/odb"
)

func TestSwitchingTheFlag(t *testing.T) {
	t.Parallel()
	server := testservers.Dovecot(t, nil)
	keyword := spec{"after": "flag"}

	t.Run("interrupted", func(t *testing.T) {
		t.Parallel()
		r := newRelay(t, server.Address())
		f := newFixture(t, server, spec{"port": json.Number(r.port())})
		f.add("INBOX", "a", "b")
		s := f.open(spec{"after": "flag", "flag": `\Seen`})
		s.consume("a", "b")
		s.close()
		f.add("INBOX", "c")

		r.respond(` UID STORE `, "NO interrupted")
		_, err := f.tryOpen(spec{"after": "flag", "flag": "Other"})
		wantError(t, err, "interrupted")
		r.rule.Store(nil)
		f.outage = errors.New("the ODB is down")
		_, err = f.tryOpen(keyword)
		wantError(t, err, "the ODB is down")
		f.outage = nil
		s = f.open(keyword)
		s.consume("c")
		s.close()
		f.holds(3, "INBOX", odb.DefaultIMAPFlag)

		f.add("INBOX", "read by a person")
		f.change(4, goimap.FlagSeen, false)
		f.outage = errors.New("the ODB is down")
		f.open(keyword).consume("read by a person")
	})

	for name, tc := range map[string]struct{ before, next string }{
		"former default": {`{"imap":{"after":"flag"}}`, "flagged"},
		"chosen flag":    {`{"imap":{"after":"flag","flag":"\\Flagged"}}`, "seen"},
		"other folder":   {`{"imap":{"after":"flag","folder":"Orders"}}`, "seen"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t, server, nil)
			f.before = json.RawMessage(tc.before)
			f.add("INBOX", "seen", "flagged", "new")
			f.change(1, goimap.FlagSeen, false)
			f.change(2, goimap.FlagFlagged, false)
			s := f.open(keyword)
			s.consume(tc.next)
			if name == "other folder" {
				s.consume("flagged")
			}
			s.consume("new")
		})
	}
}

func TestServerWithoutKeywords(t *testing.T) {
	t.Parallel()
	server := testservers.Dovecot(t, nil)
	r := newRelay(t, server.Address())
	r.noKeywords.Store(true)
	f := newFixture(t, server, spec{"port": json.Number(r.port())})
	f.add("INBOX", "a")
	testkit.Eventually(t, "a retry does not log in", func() bool {
		logins := r.logins.Load()
		for range 2 {
			_, err := f.tryOpen(spec{"after": "flag"})
			wantError(t, err, "the server stores no keywords")
		}
		return r.logins.Load() < logins+2
	})
	f.open(spec{"after": "flag", "flag": `\Flagged`}).consume("a")
}
