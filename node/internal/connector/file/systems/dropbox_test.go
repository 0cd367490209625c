//go:build unix

package systems_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"strings"
	"testing"
	"testing/iotest"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/file"
)

func direct() spec { return spec{"upload": spec{"direct": true}} }

func (s *site) uploader() file.Uploader {
	u, ok := s.system.(file.Uploader)
	if !ok {
		s.t.Skip("the system has no upload settings that affect writes")
	}
	return u
}

func testDirectUpload(t *testing.T, s *site) {
	s.uploader()
	s.connect(s.port, direct())
	s.want("file.write", `"path":"a/one.csv","text":"first"`, `"name":"one.csv","path":"a/one.csv","size":5`)
	s.fails("file.write", `"path":"a/one.csv","text":"x"`, "exists")
	s.want("file.write", `"path":"a/one.csv","text":"2nd","replace":true`, `"size":3`)
	s.want("file.write", `"path":"empty","text":""`, `"size":0`)
	broken := errors.New("the disk is broken")
	if err := s.uploader().Put(t.Context(), "partial", io.MultiReader(bytes.NewReader(make([]byte, 100<<10)), iotest.ErrReader(broken)), false); !errors.Is(err, broken) {
		t.Errorf("the upload ended with %v", err)
	}
	testkit.Eventually(t, "the partial file is removed", func() bool {
		_, err := s.store.get(path.Join(s.folder, "partial"))
		return errors.Is(err, os.ErrNotExist)
	})
	if s.wantFiles("a/one.csv", "empty"); s.get("a/one.csv") != "2nd" {
		t.Errorf("the file has %q", s.get("a/one.csv"))
	}
}

func testTemporaryName(_ *testing.T, s *site) {
	s.uploader()
	s.connect(s.port, spec{"upload": spec{"temporary_name": "new+{name}"}})
	s.put("new+a.csv", "left by a crash")
	s.put("new+b.csv", "another upload")
	s.want("file.write", `"path":"a.csv","text":"x"`, `"size":1`)
	s.wantFiles("a.csv", "new+b.csv")
	if got := s.listed("."); len(got) != 1 {
		s.t.Errorf("the listing is %q", got)
	}
	s.channel("", connector.Subscription{}).wantBacklog(1)
}

const inPlace = `,"after":"delete","in_place":true`

func testDeleteInPlace(t *testing.T, s *site) {
	const settings = inPlace + `,"batch":1,"done_file":"{name}.ok"`
	stored := &cursor{entries: map[string][]byte{}}
	for _, name := range []string{"a", "a.ok", "b", "b.ok", "c", "c.ok"} {
		s.put(name, name)
	}
	c := s.channel(settings, connector.Subscription{Cursor: stored})
	a, b, replaced := c.next("a"), c.next("b"), c.next("c")
	c.checkJournal(a, nil)
	c.settle(a, connector.Done)
	written := c.checkJournal(b, nil)
	c.settle(b, connector.Dead)
	s.put("c", "a new version")
	s.put("c.ok", "")
	c.settle(replaced, connector.Done)
	s.check(c.source.Close())
	s.wantFiles("b", "b.ok", "c", "c.ok")

	c = s.channel(settings, connector.Subscription{Cursor: stored})
	c.settle(c.next("c"), connector.Done)
	c.wantFailures(1)
	b = c.reclaim(b.ID)
	c.checkJournal(b, written)
	c.settle(b, connector.Done)
	if s.wantFiles(); len(stored.entries) > 0 {
		t.Errorf("the cursor still has %q", stored.entries)
	}
}

// restricted is OpenSSH with the options of its SFTP server.
func restricted(t *testing.T, options string) *site {
	t.Helper()
	return sftpServer(testservers.OpenSSH(t, "ForceCommand internal-sftp "+options)).siteAt(t)
}

// siteAt is for a server that does not start in its root.
func (s *server) siteAt(t *testing.T) *site {
	t.Helper()
	relative := s.spec
	s.spec = func(name string, port int) spec { return relative(path.Join(s.root, name), port) }
	return s.site(t)
}

func TestDropBoxes(t *testing.T) {
	ftp := func(setting string) func(*testing.T) *site {
		return func(t *testing.T) *site {
			return ftpServer(testservers.VSFTPD(t, testservers.ExplicitTLS, setting)).site(t)
		}
	}
	sftp := func(options string) func(*testing.T) *site {
		return func(t *testing.T) *site { return restricted(t, options) }
	}
	for name, c := range map[string]struct {
		start     func(*testing.T) *site
		step      string // at which an atomic write fails
		temporary string // a name that the server accepts
	}{
		"sftp-rename": {start: sftp("-P rename,posix-rename"), step: `renaming the uploaded file .*: permission denied (the server responded: "Permission denied"); *upload.direct=true`},
		"sftp-stat":   {start: sftp("-P lstat,fstat"), step: "checking the uploaded file"},
		"sftp-all":    {start: sftp("-p open,write,close"), step: "permission failed: *upload.direct=true"},
		"ftp-all":     {start: ftp("cmds_allowed=AUTH,PBSZ,PROT,USER,PASS,TYPE,CWD,PWD,EPSV,STOR,QUIT"), step: "checking the uploaded file"},
		"ftp-names":   {ftp("deny_file=*.part"), "uploading the temporary file .*: permission denied (the server responded: 550*upload.temporary_name", "{random}.csv"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := c.start(t)
			_, err := s.Do(t.Context(), "file.write", args(`"path":"a.csv","text":"x"`))
			for part := range strings.SplitSeq(c.step, "*") {
				if err == nil || !strings.Contains(err.Message, part) {
					t.Fatalf("the error is %v, want %s", err, c.step)
				}
			}
			if c.temporary != "" {
				s.connect(s.port, spec{"upload": spec{"temporary_name": c.temporary}})
				s.want("file.write", `"path":"b.csv","text":"x"`, `"size":1`)
			}
			s.connect(s.port, direct())
			if _, err := s.Ping(t.Context(), "c"); err != nil {
				t.Error(err)
			}
			s.want("file.write", `"path":"a.csv","text":"receipt"`, `"size":7`)
			if name != "ftp-all" { // it does not reveal the file
				s.Refused("file.write", args(`"path":"a.csv","text":"x"`), "file_failed", "already exist")
			}
			if got := s.get("a.csv"); got != "receipt" {
				t.Errorf("the file has %q", got)
			}
		})
	}
}

// A server that collects each file when it is closed receives it once, under its name.
func TestCollectingDropBox(t *testing.T) {
	collected := make(chan string, 10)
	eachPartner(t, quirks{uploaded: func(p *partner, name string) { _ = p.remove(name); collected <- path.Base(name) }}, func(t *testing.T, s *site, _ *partner) {
		s.Refused("file.write", args(`"path":"a.csv","text":"x"`), "file_failed", "collects files at once, set upload.direct=true")
		<-collected
		s.connect(s.port, direct())
		s.want("file.write", `"path":"a.csv","text":"x"`, `"size":1`)
		if name := <-collected; name != "a.csv" || len(collected) > 0 {
			t.Errorf("the server collected %s and %d more", name, len(collected))
		}
	}, "sftp")
}

// A file that cannot be deleted is reported, and is not processed again after a restart.
func TestDownloadAndDeleteOnly(t *testing.T) {
	t.Parallel()
	s := restricted(t, "-P mkdir,rename,posix-rename,write,remove")
	s.put("a", "content")
	if _, err := s.receive("a", `,"after":"delete"`, connector.Subscription{}); err == nil || !strings.Contains(err.Error(), "file.in_place=true") {
		t.Errorf("the error is %v", err)
	}
	stored := &cursor{entries: map[string][]byte{}}
	c := s.channel(inPlace, connector.Subscription{Cursor: stored})
	s.check(c.next("a").Settle(t.Context(), connector.Done, nil))
	if stuck := fmt.Sprint(c.source.(connector.Inspector).Inspect(t.Context())); !strings.Contains(stuck, "delete a: permission denied") {
		t.Errorf("the problems are %s", stuck)
	}

	permitted := restricted(t, "-P mkdir,rename,posix-rename,write")
	permitted.check(os.Rename(path.Join(s.root, s.folder, "a"), path.Join(permitted.root, permitted.folder, "a")))
	permitted.put("b", "content")
	c = permitted.channel(inPlace, connector.Subscription{Cursor: stored})
	c.settle(c.next("b"), connector.Done)
	permitted.wantFiles()
}
