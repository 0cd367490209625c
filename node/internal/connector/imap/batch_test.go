package imap_test

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	goimap "github.com/emersion/go-imap/v2"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/sourcetest"
	"signalbox.internal/odb"
)

func TestBatches(t *testing.T) {
	t.Parallel()
	testkit.NoRerun(t)
	server := testservers.Dovecot(t, nil)
	for name, test := range map[string]func(*testing.T, *testservers.IMAPServer){
		"backlog": backlog, "takeover": takeover, "without the ODB": withoutODB, "slow service": slowService, "missing folder": missingFolder,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, server)
		})
	}
}

// fill adds the mails 1 to n.
func (f *fixture) fill(n int) (texts []string) {
	f.t.Helper()
	var all [][]byte
	for i := range n {
		texts = append(texts, strconv.Itoa(i+1))
		all = append(all, []byte(mailWith(texts[i])))
	}
	f.must(f.mailbox.Append("INBOX", all...))
	return texts
}

func backlog(t *testing.T, server *testservers.IMAPServer) {
	r := newRelay(t, server.Address())
	f := newFixture(t, server, spec{"port": json.Number(r.port())})
	texts := f.fill(130)
	s := f.open(nil)
	s.consume(texts[:5]...)
	s.settle(s.next(texts[5]), connector.Dead)
	s.consume(texts[6:]...)
	f.holds(0, "INBOX")
	f.holds(129, "Done")
	f.holds(1, "Failed")
	if moves := r.moves.Load(); moves > 60 { // the last 20 move singly
		t.Errorf("130 mails took %d MOVE commands", moves)
	}
	if entries, _ := f.Load(t.Context()); len(entries["imap_batch"]) > 0 {
		t.Errorf("the cursor still has %s", entries)
	}
}

// Another node neither repeats the mail of an unfinished batch nor skips any other.
func takeover(t *testing.T, server *testservers.IMAPServer) {
	for _, after := range []string{"move", "flag", "delete"} {
		proxy := sourcetest.NewProxy(t, server.Address())
		f := newFixture(t, server, spec{"port": proxy.Port})
		texts := f.fill(30)
		s := f.open(spec{"after": after})
		s.next("1")
		s.consume("2", "3", "4")
		proxy.Stop()
		s.close()

		other := newFixture(t, server, spec{"username": f.mailbox.User})
		other.cursor = f.cursor
		s = other.open(spec{"after": after})
		s.consume(append([]string{"1"}, texts[4:6]...)...)
		s.close() // disposes of the batch
		switch after {
		case "flag":
			f.holds(6, "INBOX", odb.DefaultIMAPFlag)
		case "move":
			f.holds(6, "Done")
			fallthrough
		default:
			f.holds(24, "INBOX")
		}
	}
}

func withoutODB(t *testing.T, server *testservers.IMAPServer) {
	for _, atStart := range []bool{true, false} {
		f := newFixture(t, server, nil)
		f.fill(30)
		if atStart {
			f.outage = errors.New("the ODB is down")
		}
		s := f.open(nil)
		s.consume("1")
		f.mu.Lock()
		f.outage = errors.New("the ODB is down")
		f.mu.Unlock()
		s.consume("2")
		f.holds(2, "Done")
	}
}

// The batch is moved although no further mail is settled, and a person has deleted a part of it.
func slowService(t *testing.T, server *testservers.IMAPServer) {
	testkit.Needs(t, testkit.Chaos)
	f := newFixture(t, server, nil)
	f.fill(30)
	f.open(nil).consume("1", "2", "3")
	f.change(2, goimap.FlagDeleted, true)
	testkit.Eventually(t, "the batch is moved", func() bool { n, _ := f.mailbox.Count("INBOX"); return n == 27 })
}

func missingFolder(t *testing.T, server *testservers.IMAPServer) {
	testkit.Needs(t, testkit.Chaos)
	f := newFixture(t, server, nil)
	f.fill(30)
	s := f.open(nil)
	f.must(os.RemoveAll(filepath.Join(server.Root, f.mailbox.User, "Maildir", ".Done")))
	s.consume("1")
	testkit.Eventually(t, "the probe reports the failure", func() bool {
		err := s.Source.(connector.Prober).Probe(t.Context())
		return err != nil && strings.Contains(err.Error(), `cannot move the mail to "Done"`)
	})
	s.close()
	f.open(nil).next("2")
	f.holds(1, "Done")
}
