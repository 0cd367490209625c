package released_test

import (
	"archive/tar"
	"compress/gzip"
	"crypto/x509"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/ncruces/go-sqlite3"

	"signalbox.internal/build/testkit"
	"signalbox.internal/cluster/clock"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/tests/releasekit"
	"signalbox.internal/node/wire/revisionapi"
)

// firstRelease has no replicated ODB, jobs, messages or shared state. Every other release must have all of them.
const firstRelease = "ecc4c95"

// lastRelease is the only one whose interfaces are recorded.
const lastRelease = testkit.PreviousRelease

// passphrase protects the released backups and the credentials of the desktop app.
const passphrase = "correct horse battery staple"

const freePorts = "traffic = \"127.0.0.1:0\"\ncontrol = \"127.0.0.1:0\"\ngossip = \"127.0.0.1:0\"\n"

// releases returns the names of the release folders.
func releases(t *testing.T) []string {
	t.Helper()
	found, err := filepath.Glob("*/box.tar.gz")
	if err != nil || len(found) < 2 {
		t.Fatalf("found the releases %q, want at least two: %v", found, err)
	}
	for i := range found {
		found[i] = filepath.Dir(found[i])
	}
	return found
}

// releasesWith returns the releases that have a file or folder. There must be at least one.
func releasesWith(t *testing.T, path string) []string {
	t.Helper()
	found := slices.DeleteFunc(releases(t), func(release string) bool {
		_, err := os.Stat(filepath.Join(release, filepath.FromSlash(path)))
		return err != nil
	})
	if len(found) == 0 {
		t.Fatalf("no release has %s", path)
	}
	return found
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func readFile(t *testing.T, path ...string) []byte {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// readTree returns the files below a folder by their relative paths.
func readTree(t *testing.T, path ...string) map[string][]byte {
	t.Helper()
	files, root := map[string][]byte{}, os.DirFS(filepath.Join(path...))
	must(t, fs.WalkDir(root, ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			files[name], err = fs.ReadFile(root, name)
		}
		return err
	}))
	return files
}

// history returns the revisions of a release, the newest first.
func history(t *testing.T, release string) []revisionapi.Revision {
	t.Helper()
	var revisions []revisionapi.Revision
	if err := json.Unmarshal(readFile(t, release, "history.json"), &revisions); err != nil || len(revisions) == 0 {
		t.Fatalf("history.json has %d revisions: %v", len(revisions), err)
	}
	return revisions
}

// unpack returns a temporary copy of a released data directory, set to listen on free ports.
func unpack(t *testing.T, release, archive string) string {
	t.Helper()
	root := testkit.DataDir(t)
	if err := extract(filepath.Join(release, archive), root); err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(root, "box")
	appendSettings(t, dir, freePorts)
	servePartners(t, dir)
	return dir
}

func appendSettings(t *testing.T, dir, lines string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, "node.toml"), append(readFile(t, dir, "node.toml"), "\n"+lines...), 0o600); err != nil {
		t.Fatal(err)
	}
}

// extract retains the modification times, because a file with another time starts a new run.
func extract(archive, dir string) error {
	f, err := os.Open(archive)
	if err != nil {
		return err
	}
	defer f.Close()
	z, err := gzip.NewReader(f)
	if err != nil {
		return err
	}
	for r := tar.NewReader(z); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		path, mode := filepath.Join(dir, filepath.FromSlash(h.Name)), h.FileInfo().Mode()
		if mode.IsDir() {
			if err := os.MkdirAll(path, mode.Perm()); err != nil {
				return err
			}
			continue
		}
		content, err := io.ReadAll(r)
		if err := errors.Join(err, os.WriteFile(path, content, mode.Perm()), os.Chtimes(path, time.Time{}, h.ModTime)); err != nil {
			return err
		}
	}
}

// shiftMessages moves the stored messages in time, so that they have not expired today. In
// format 1 a message's only timestamp is its id: microseconds times 2048, plus a counter.
func shiftMessages(t *testing.T, dir string, by time.Duration) {
	t.Helper()
	for _, file := range testkit.Glob(t, dir, "data/messages/*.messages") {
		execute(t, file, fmt.Sprintf(`
			UPDATE message SET id = id + %[1]d;
			UPDATE summary SET id = id + %[1]d;
			UPDATE content SET id = id + %[1]d;
			UPDATE resent SET message = message + %[1]d`, by.Microseconds()*2048))
		shiftKeyIndex(t, file, by.Microseconds()*2048)
	}
}

// shiftKeyIndex moves the message ids in the index of business keys, if the file has one.
func shiftKeyIndex(t *testing.T, file string, by int64) {
	t.Helper()
	db, err := sqlite3.OpenFlags(file, sqlite3.OPEN_READWRITE)
	must(t, err)
	defer db.Close()
	if db.Exec("SELECT 1 FROM key_index") != nil {
		return
	}
	must(t, db.CreateFunction("shifted", 1, 0, func(ctx sqlite3.Context, arg ...sqlite3.Value) {
		entries := arg[0].Blob(nil)
		for entry := range slices.Chunk(entries, 16) { // a hash and an id
			binary.LittleEndian.PutUint64(entry[8:], binary.LittleEndian.Uint64(entry[8:])+uint64(by))
		}
		ctx.ResultBlob(entries)
	}))
	must(t, db.Exec(fmt.Sprintf("UPDATE key_index SET first_id = first_id + %d, entries = shifted(entries)", by)))
}

// backdateRestore replaces the timestamps that a restore takes from the system clock, so that a
// node with an earlier clock does not report them as future times.
func backdateRestore(t *testing.T, dir string, at time.Time) {
	t.Helper()
	execute(t, filepath.Join(dir, "odb.sqlite"), fmt.Sprintf(`
		UPDATE odb_lease SET expires_us = 0;
		UPDATE odb_member SET seen_us = MIN(seen_us, %[1]d);
		UPDATE odb_meta SET at_us = %[1]d, value = json_set(value, '$.restored', '%[2]s') WHERE name = 'schedule'`, at.UnixMicro(), at.Format(time.RFC3339)))
}

func execute(t *testing.T, file, statements string) {
	t.Helper()
	db, err := sqlite3.OpenFlags(file, sqlite3.OPEN_READWRITE)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(db.Exec("BEGIN;"+statements+"; COMMIT"), db.Close()); err != nil {
		t.Fatalf("update %s: %v", file, err)
	}
}

// backdateBinary makes the test binary older than the first release. A node rejects any clock
// that is earlier than its build time, which for a test binary is the file's modification time.
var backdateBinary = sync.OnceValue(func() error {
	built := time.Date(2026, time.December, 1, 0, 0, 0, 0, time.UTC)
	path, err := os.Executable()
	if err != nil {
		return err
	}
	if err := os.Chtimes(path, time.Time{}, built); err != nil {
		return err
	}
	if got := clock.Built(); !got.Equal(built) {
		return fmt.Errorf("the build time is still %s: build the tests without -buildvcs=true", got)
	}
	return nil
})

// releaseDate returns a time at which the release's runs, once records, revisions and
// certificates have not expired.
func releaseDate(t *testing.T, release string) time.Time {
	t.Helper()
	// A node's clock never starts earlier than its files, except those that are over two days
	// newer than data/clock.json. After three days, the time of unpacking has no effect.
	return history(t, release)[0].At.Add(72 * time.Hour)
}

// startAtReleaseDate starts a node whose clock is set to [releaseDate].
func startAtReleaseDate(t *testing.T, release string, o nodetest.Options) *nodetest.Node {
	t.Helper()
	now := releaseDate(t, release)
	o.LookupEnv = func(name string) (string, bool) {
		if name != clock.TestVariable {
			return "", false
		}
		return now.Format(time.RFC3339), true
	}
	n := start(t, release, o)
	n.API = adminClient(t, n, n.Token, now)
	return n
}

// startRestored restores a released backup, and starts its node at [releaseDate].
func startRestored(t *testing.T, release, backup string) *nodetest.Node {
	t.Helper()
	n := startAtReleaseDate(t, release, nodetest.Options{Dir: restore(t, release, backup)})
	kittest.DeliverRestored(t, n.API)
	return n
}

// restore returns a new data directory with a released backup.
func restore(t *testing.T, release, backup string) string {
	t.Helper()
	dir := restoreInto(t, release, backup, "sqlite:odb.sqlite")
	backdateRestore(t, dir, releaseDate(t, release))
	servePartners(t, dir)
	return dir
}

// restoreInto returns a new data directory whose ODB, at dsn, has a released backup.
func restoreInto(t *testing.T, release, backup, dsn string) string {
	t.Helper()
	dir := filepath.Join(testkit.DataDir(t), "node")
	must(t, releasekit.Restore(t.Context(), releasekit.RestoreConfig{
		File: filepath.Join(release, backup), Passphrase: passphrase, Dir: dir, ReplaceCluster: true,
		Values: map[string]string{"name": restoredNode, "odb": dsn, "traffic": "127.0.0.1:0", "control": "127.0.0.1:0", "gossip": "127.0.0.1:0"},
	}))
	return dir
}

// startToday starts a node on the released SQLite data directory with the system clock.
func startToday(t *testing.T, release string) *nodetest.Node {
	t.Helper()
	dir := unpack(t, release, sqliteBox)
	shiftMessages(t, dir, time.Since(history(t, release)[0].At)-time.Hour)
	// A node that last ran over a year ago distrusts the system clock for a minute.
	if err := os.RemoveAll(filepath.Join(dir, "data", "clock.json")); err != nil {
		t.Fatal(err)
	}
	return start(t, release, nodetest.Options{Dir: dir, Demo: true})
}

func start(t *testing.T, release string, o nodetest.Options) *nodetest.Node {
	t.Helper()
	if hasPackage(release, "keeppy") {
		appendSettings(t, o.Dir, fmt.Sprintf("python = %q\n", testkit.Python(t)))
	}
	if err := backdateBinary(); err != nil {
		t.Fatalf("backdate the test binary: %v", err)
	}
	return nodetest.Start(t, o)
}

// adminClient returns a client that verifies the node's certificate at the given time.
func adminClient(t *testing.T, n *nodetest.Node, token string, now time.Time) *client.Client {
	t.Helper()
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(readFile(t, n.CA))
	c, err := client.New(client.Config{URLs: []string{n.Control}, Token: token, CAs: pool, Now: func() time.Time { return now }})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

// The released definitions that contain a network address, and the address that the demo prefers.
const partnerKey, generatorKey, defaultPartner = "outgoing/demo.partner", "outgoing/demo.generator", "127.0.0.1:11224"

var partnerURL = regexp.MustCompile(`"url":"http://(127\.0\.0\.1:\d+)`)

// partners are the addresses that servePartners listens on, until the process exits.
var partners = struct {
	sync.Mutex
	serving map[string]bool
}{serving: map[string]bool{}}

// servePartners serves the demo's partner API at the loopback addresses in a data directory's
// ODB. A node pings its partner as soon as it starts, and the ping must not reach another
// test's server.
func servePartners(t *testing.T, dir string) {
	t.Helper()
	found := partnerURL.FindAllSubmatch(readFile(t, dir, "odb.sqlite"), -1)
	if len(found) == 0 {
		t.Fatalf("the ODB contains no address of %s", partnerKey)
	}
	partners.Lock()
	defer partners.Unlock()
	for _, match := range found {
		address := string(match[1])
		if partners.serving[address] {
			continue
		}
		var l net.Listener
		testkit.Succeeds(t, func() (err error) {
			l, err = net.Listen("tcp", address)
			if address == defaultPartner {
				return nil // if it is taken, the partner of make run responds there
			}
			return err
		})
		if l == nil {
			continue
		}
		partners.serving[address] = true
		go http.Serve(l, releasekit.NewPartner())
	}
}

// restoredNode is the name of the node that [restore] creates.
const restoredNode = "again"
