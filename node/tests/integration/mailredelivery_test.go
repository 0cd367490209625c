package integration_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"signalbox.internal/node/internal/connector/mail/mailtest"
)

// Each case restores what a crash between a message's success and its acknowledgement leaves at the source.
func TestRedeliveredMessageSendsNoMail(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.Deploy("notice", `import { service } from "@signalbox/sdk";
export const run = service({ name: "notice.run", handle: (ctx) => { ctx.conn.mail("smtp").send({ to: ["a@example.org"], subject: "Notice" }); } });`)
	s.sub("row", redeliveredRow)
	s.sub("file", redeliveredFile)
}

func redeliveredRow(s *site) {
	p, db := s.useProvider(mailtest.SMTPOptions{}, ""), s.useDatabase("sqlite")
	s.exec(db, "CREATE TABLE outbox (id INTEGER PRIMARY KEY, claimed_by TEXT, claimed_until INTEGER, done TEXT)")
	s.Apply(`{kind: channel, name: rows, spec: {transport: sql, connection: db, service: notice.run, sql: {table: outbox, done_column: done, every: 100ms}}}`)
	for _, step := range []struct{ statement, want string }{
		{"INSERT INTO outbox (id) VALUES (1)", "[a]"},
		{"UPDATE outbox SET done = NULL, claimed_by = 'crashed', claimed_until = 1", "[a]"},
		{"UPDATE outbox SET done = NULL", "[a a]"},
	} {
		s.exec(db, step.statement)
		s.becomes("processed rows", "1", func() (any, error) {
			var done int
			err := db.client.QueryRowContext(s.t.Context(), "SELECT count(done) FROM outbox").Scan(&done)
			return done, err
		})
		s.equal("mails after "+step.statement, p.mailed(), step.want)
	}
}

func redeliveredFile(s *site) {
	p, inbox := s.useProvider(mailtest.SMTPOptions{}, ""), filepath.Join(s.Dir, "files", "notices")
	s.must(os.MkdirAll(inbox, 0o700))
	s.Apply(`{kind: outgoing, name: notices, spec: {type: folder, folder: {root: notices}}}`)
	s.Apply(`{kind: channel, name: files, spec: {transport: file, connection: notices, service: notice.run, file: {pattern: "*.json", settle: 0s, every: 100ms}}}`)
	written, delivered := time.Now().Add(-time.Hour), 0
	deliver := func(folder, want string) {
		s.t.Helper()
		staged := filepath.Join(inbox, ".new")
		s.must(os.WriteFile(staged, []byte("{}"), 0o600))
		s.must(os.Chtimes(staged, written, written))
		s.must(os.Rename(staged, filepath.Join(folder, "a.json")))
		delivered++
		s.becomes("processed files after one in "+folder, strconv.Itoa(delivered), func() (any, error) {
			done, err := fs.Glob(os.DirFS(inbox), "done/*/*")
			return len(done), err
		})
		s.equal("mails after a file in "+folder, p.mailed(), want)
	}
	deliver(inbox, "[a]")
	work, err := fs.Glob(os.DirFS(inbox), "work/*/files")
	s.must(err)
	s.equal("work folders", len(work), 1)
	deliver(filepath.Join(inbox, work[0]), "[a]")
	deliver(inbox, "[a a]")
}
