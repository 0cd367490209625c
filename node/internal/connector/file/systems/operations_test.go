//go:build unix

package systems_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/file"
)

func args(format string, values ...any) string {
	return `{"connection":"c",` + fmt.Sprintf(format, values...) + "}"
}

func (s *site) want(op, arguments, part string) {
	s.t.Helper()
	if got := s.Must(op, args("%s", arguments)); !strings.Contains(got, part) {
		s.t.Errorf("%s %s = %s, want %s", op, arguments, got, part)
	}
}

func (s *site) fails(op, arguments, reason string) {
	s.t.Helper()
	if err := s.Refused(op, args("%s", arguments), "file_failed", ""); reason != "" && connectortest.Detail(err, "reason") != reason {
		s.t.Errorf("%s %s: %v (%v), want the reason %s", op, arguments, err, err.Details, reason)
	}
}

func (s *site) listed(folder string) (names []string) {
	s.t.Helper()
	var all []file.Info
	s.check(json.Unmarshal([]byte(s.Must("file.list", args(`"path":%q`, folder))), &all))
	for _, f := range all {
		names = append(names, f.Name)
	}
	return names
}

func testOperations(t *testing.T, s *site) {
	s.want("file.list", `"path":""`, "[]")
	s.want("file.write", `"path":"a/b/one.txt","text":"first"`, `"name":"one.txt","path":"a/b/one.txt","size":5`)
	s.fails("file.write", `"path":"a/b/one.txt","text":"x"`, "exists")
	s.want("file.write", `"path":"a/b/one.txt","text":"second\r\n","replace":true`, `"size":8`)
	s.want("file.write", `"path":"empty","text":""`, `"size":0`)
	s.want("file.read", `"path":"empty"`, `"text":""`)
	s.want("file.read", `"path":"a/b/one.txt","offset":1,"length":3`, `"text":"eco","size":8`)
	s.want("file.read", `"path":"a/b/one.txt","offset":99`, `"text":""`)
	s.want("file.stat", `"path":"a/b"`, `"folder":true`)
	s.want("file.list", `"path":"a"`, `"path":"a/b"`)
	s.want("file.list", `"path":"a/b"`, s.Must("file.stat", args(`"path":"a/b/one.txt"`)))
	for _, missing := range []string{"nothing", "no/such/file"} {
		s.want("file.stat", fmt.Sprintf(`"path":%q`, missing), "null")
		s.want("file.delete", fmt.Sprintf(`"path":%q`, missing), "false")
		s.fails("file.read", fmt.Sprintf(`"path":%q`, missing), "not_found")
		s.fails("file.move", fmt.Sprintf(`"path":%q,"to":"x"`, missing), "not_found")
	}
	s.fails("file.read", `"path":"a"`, "")
	s.fails("file.delete", `"path":"a/b"`, "")
	s.fails("file.move", `"path":"a/b/one.txt","to":"empty"`, "exists")
	s.want("file.move", `"path":"a/b/one.txt","to":"empty","replace":true`, `"size":8`)
	s.want("file.move", `"path":"empty","to":"empty","replace":true`, `"size":8`)
	s.want("file.move", `"path":"empty","to":"c/two.txt"`, `"path":"c/two.txt"`)
	s.wantFiles("c/two.txt")
	if got := s.get("c/two.txt"); got != "second\r\n" {
		t.Errorf("the file has %q", got)
	}
	s.want("file.delete", `"path":"c/two.txt"`, "true")
	s.wantFiles()
}

func testNames(t *testing.T, s *site) {
	names := []string{"-l", "50% + a&b=c?#.txt", "[x]{y}*.csv", "a -> b", "two  spaces.csv", `quo"te`, "~root", "Müller 注文.csv"}
	windows := s.connector.Type() == "smb"
	if windows {
		names = []string{"-l", "50% + a&b=c#.txt", "[x]{y}.csv", "two  spaces.csv", "~root", "Müller 注文 😀.csv"}
		for _, invalid := range []string{"a:stream", "a*", `a\b`, "dot.", "space /a", "a\n", "M\uFFFD%FCller"} {
			err := s.Refused("file.write", args(`"path":%q,"text":"x"`, invalid), "file_failed", "a name on a share")
			if strings.Contains(err.Message, "upload.direct") {
				s.T.Errorf("the error suggests a setting that cannot help: %s", err.Message)
			}
		}
	}
	slices.Sort(names)
	for _, name := range names {
		s.want("file.write", fmt.Sprintf(`"path":%q,"text":%q`, name+"/"+name, name), `"size"`)
		s.want("file.move", fmt.Sprintf(`"path":%q,"to":%q`, name+"/"+name, "all/"+name), `"size"`)
		s.want("file.read", fmt.Sprintf(`"path":%q`, "all/"+name), connectortest.Quote(name))
		if got := s.get("all/" + name); got != name {
			t.Errorf("%s has %q", name, got)
		}
	}
	if got := s.listed("all"); !slices.Equal(got, names) {
		t.Errorf("the listing is %q, want %q", got, names)
	}
	for _, outside := range []string{"../x", "a/../../x", "/x"} {
		s.Refused("file.write", args(`"path":%q,"text":"x"`, outside), "invalid_arguments", "inside")
	}
	if s.control != nil {
		s.fails("file.write", `"path":"..\\x","text":"x"`, "not_allowed")
	}
	if s.root != "" && !windows {
		s.put("latin/M\xfcller", "x")
		s.want("file.read", `"path":`+connectortest.Quote("latin/"+s.listed("latin")[0]), `"text":"x"`)
	}
}

func testLinks(t *testing.T, s *site) {
	if s.root == "" {
		t.Skip("S3 has no links")
	}
	s.put("../outside/secret", "secret")
	s.check(os.Symlink("../outside/secret", filepath.Join(s.root, s.folder, "file")))
	s.check(os.Symlink("../outside", filepath.Join(s.root, s.folder, "folder")))
	s.check(os.Symlink("../outside/secret", filepath.Join(s.root, s.folder, ".hidden")))
	s.put("mine", "x")
	s.fails("file.read", `"path":".hidden"`, "")
	if got := s.listed("."); !slices.Equal(got, []string{"mine"}) {
		t.Errorf("the listing is %q", got)
	}
	s.fails("file.read", `"path":"file"`, "")
	s.fails("file.read", `"path":"folder/secret"`, "")
	s.fails("file.list", `"path":"folder"`, "")
	if s.connector.Type() == "smb" { // Samba reports the link as missing
		s.want("file.delete", `"path":"folder/secret"`, "false")
	} else {
		s.fails("file.delete", `"path":"folder/secret"`, "")
	}
	s.fails("file.write", `"path":"folder/new/x","text":"x"`, "")
	s.fails("file.move", `"path":"mine","to":"folder/x"`, "")
	s.fails("file.move", `"path":"folder/secret","to":"x"`, "")
	if s.connector.Type() == "smb" { // Samba does not replace a link that it hides
		s.fails("file.write", `"path":"file","text":"x","replace":true`, "")
	} else {
		s.want("file.write", `"path":"file","text":"x","replace":true`, `"size":1`)
	}
	if entries, _ := os.ReadDir(filepath.Join(s.root, "outside")); len(entries) != 1 || s.get("../outside/secret") != "secret" {
		t.Errorf("the other folder was changed: %v", entries)
	}
}

func randomBytes(t testing.TB, size int) []byte {
	data := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{byte(testkit.Seed(t))}).Read(data)
	return data
}

// A file of several blocks and parts is read in any order, and copied within its connection.
func testLarge(t *testing.T, s *site) {
	data := randomBytes(t, 9<<20+17)
	s.check(s.system.Create(t.Context(), "large", bytes.NewReader(data)))
	f, err := s.system.Open(t.Context(), "large")
	s.check(err)
	defer func() { s.check(f.Close()) }()
	random := testkit.Rand(t)
	for range 6 {
		offset, part := random.IntN(len(data)), make([]byte, random.IntN(2<<20))
		n, err := f.ReadAt(part, int64(offset))
		if want := data[offset:min(len(data), offset+len(part))]; !bytes.Equal(part[:n], want) || (n < len(part)) != errors.Is(err, io.EOF) {
			t.Fatalf("%d bytes at %d: got %d, %v", len(part), offset, n, err)
		}
	}
	s.check(s.system.Create(t.Context(), "copy", io.NewSectionReader(f, 0, f.Info().Size)))
	if s.get("copy") != string(data) {
		t.Error("the copy differs")
	}
}

func testListing(t *testing.T, s *site) {
	count := 250 // OpenSSH sends pages of 100; those of S3 are tested with a mock
	if testkit.In(testkit.Chaos) {
		count = 2500
	}
	for i := range count {
		s.put(fmt.Sprintf("%04d", i), "")
	}
	if got := s.listed("."); len(got) != count || got[count-1] != fmt.Sprintf("%04d", count-1) {
		t.Errorf("the listing has %d entries, want %d", len(got), count)
	}
}

// An error of the content is not taken for the end of the file, nor for an outage.
func testFailedUpload(t *testing.T, s *site) {
	broken := errors.New("the disk is broken")
	body := io.MultiReader(bytes.NewReader(make([]byte, 9<<20)), iotest.ErrReader(broken))
	if err := s.system.Create(t.Context(), "x", body); !errors.Is(err, broken) || down(err) {
		t.Errorf("the upload ended with %v", err)
	}
	if b, ok := s.store.(bucket); ok {
		s.wantFiles()
		for upload := range b.ListIncompleteUploads(t.Context(), bucketName, s.folder+"/x", true) {
			t.Errorf("an upload remains: %+v", upload)
		}
	}
}

func testReaderOutlivesLink(t *testing.T, s *site) {
	s.put("a", "content")
	f, err := s.system.Open(t.Context(), "a")
	s.check(err)
	s.Put(nil)
	if got, err := io.ReadAll(io.NewSectionReader(f, 0, 99)); string(got) != "content" || errors.Join(err, f.Close()) != nil {
		t.Errorf("read %q, %v", got, err)
	}
}
