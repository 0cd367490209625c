package integration_test

import (
	"archive/zip"
	"bytes"
	"encoding/base64"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector/mail/mailtest"
	"signalbox.internal/node/tests/kittest"
)

// archiveOf returns an uncompressed archive of pairs of names and contents. A name with "secret" is marked as encrypted.
func archiveOf(t *testing.T, files ...string) string {
	t.Helper()
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for i := 0; i < len(files); i += 2 {
		header := &zip.FileHeader{Name: files[i]}
		if strings.Contains(files[i], "secret") {
			header.Flags = 1
		}
		entry, err := w.CreateHeader(header)
		kittest.Check(t, err)
		fmt.Fprint(entry, files[i+1])
	}
	kittest.Check(t, w.Close())
	return b.String()
}

// takeTree returns the files of the folder "out" as PATH=CONTENT, and deletes them.
func (s *site) takeTree() (files []string) {
	s.must(os.MkdirAll(s.out, 0o700))
	s.must(fs.WalkDir(os.DirFS(s.out), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		files = append(files, name+"="+s.read(s.out, name))
		return os.Remove(filepath.Join(s.out, name))
	}))
	return files
}

func TestUnpack(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.deploy("unpack")
	s.drop("a.zip", archiveOf(t, "x.pdf", "same", "one/x.pdf", "same", `two\x.PDF`, "2", "empty/", "", "../../up.txt", "up", "/root.txt", "", `C:\t?.txt`, "c",
		"aux/.git/end./n.txt", "n", "Müller.pdf", "utf8", "__MACOSX/._x.pdf", "mac", "secret.doc", "other"))
	s.done(8, 0, 0)
	s.equal("files", s.takeTree(), "[C_/a-t_.txt=c _aux/_.git/end._/a-n.txt=n a-Müller.pdf=utf8 a-root.txt= a-up.txt=up a-x.pdf=same one/a-x.pdf=same two/a-x.PDF=2]")

	many := make([]string, 0, 10_002)
	for i := range 5001 {
		many = append(many, fmt.Sprint(i, ".txt"), "")
	}
	good := archiveOf(t, "a.pdf", "first", "b.pdf", "second")
	for reason, content := range map[string]string{
		"is encrypted":        archiveOf(t, "a.pdf", "1", "secret.pdf", "2"),
		"no file in the zip":  archiveOf(t, "a.doc", "1"),
		"not a zip archive":   "%PDF-",
		"archive is damaged":  good[:len(good)-30],
		`"b.pdf" is damaged`:  strings.Replace(good, "second", "Second", 1),
		"at most 5,000 files": archiveOf(t, many...),
	} {
		s.drop(fmt.Sprint(len(content), ".zip"), content)
		s.failed(reason)
		s.equal(reason, s.takeTree(), "[]")
	}
}

// A rejected record could not store its file, so the archive fails, and its resend continues.
func TestUnpackFromSubfolderIsResent(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.deploy("unpack", "order:", "steps: [{filter: {field: $meta.folder, is: not_equal, value: north}}]\norder:")
	s.must(os.MkdirAll(filepath.Join(s.in, "north"), 0o700))
	s.must(os.MkdirAll(filepath.Join(s.out, "north", "in"), 0o700))
	s.must(os.WriteFile(filepath.Join(s.out, "north", "in", "a-2.pdf"), []byte("old"), 0o600))
	s.drop("north/a.zip", archiveOf(t, "in/1.pdf", "1", "in/2.pdf", "2", "in/3.pdf", "3", "top.pdf", "skipped"))
	s.failed("already exists")
	s.equal("first attempt", s.takeTree(), "[north/in/a-1.pdf=1 north/in/a-2.pdf=old]")
	s.resend(s.deadLetter(), "")
	s.equal("resend", s.takeTree(), "[north/in/a-2.pdf=2 north/in/a-3.pdf=3]")
	done, err := fs.Glob(os.DirFS(s.in), "done/*/north/a.zip")
	s.must(err)
	s.equal("archives in done", len(done), 1)
}

func TestUnpackAttachments(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	mailbox := mailtest.Mailbox{Server: testservers.Dovecot(t, nil), User: "orders"}
	text := "From: ada@example.org\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n"
	for _, name := range []string{"a.zip", "b.zip", "logo.png"} {
		text += "--b\r\nContent-Type: application/zip\r\nContent-Transfer-Encoding: base64\r\nContent-Disposition: attachment; filename=" + name + "\r\n\r\n" +
			base64.StdEncoding.EncodeToString([]byte(archiveOf(t, "x.pdf", name))) + "\r\n"
	}
	s.must(mailbox.Append("INBOX", []byte(text+"--b--\r\n")))
	s.connect("mailbox", "type: imap, host: 127.0.0.1, port: %d, tls: {mode: none}, username: orders, password: %q", mailbox.Server.Port, mailbox.Server.Password)
	s.deploy("unpack", "channel: {", "attachments: '*.zip'\n  channel: {transport: imap, connection: mailbox} #")
	s.done(2, 0, 0)
	s.equal("files", s.takeTree(), "[a-x.pdf=a.zip b-x.pdf=b.zip]")

	s.deploy("unpack", "entries: '*.{pdf,txt}'", "", "{$meta.folder}/{$meta.archive}-", "{$meta.date|yyyy-MM}/",
		"channel: {", "attachments: '*'\n  channel: {transport: imap, connection: mailbox} #")
	text = "From: ada@example.org\r\nDate: Fri, 6 Nov 2020 10:00:00 +0000\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n"
	for _, name := range []string{".env", strings.Repeat("x", 230) + ".pdf", "z.pdf"} {
		text += "--b\r\nContent-Type: application/pdf\r\nContent-Disposition: attachment; filename=" + name + "\r\n\r\n" + name[:1] + "\r\n"
	}
	s.must(mailbox.Append("INBOX", []byte(text+"--b--\r\n")))
	s.done(3, 0, 0)
	kittest.WantText(t, fmt.Sprint(s.takeTree()), "2020-11/_.env=.", "2020-11/xxx", ".pdf=x", "2020-11/z.pdf=z")

	d := newDraft(t, s.Node, "unpack-archive")
	d.upload("May.zip", archiveOf(t, "in/x.pdf", "1", ".hidden", "2"))
	d.has(d.preview(), `"name":"May/in/x.pdf"`, `"name":"May/_.hidden"`)
}
