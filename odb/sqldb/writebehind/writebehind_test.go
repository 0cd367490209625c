package writebehind

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/ncruces/go-sqlite3"
	"github.com/ncruces/go-sqlite3/util/vfsutil"
	"github.com/ncruces/go-sqlite3/vfs"

	"signalbox.internal/build/testkit"
)

// disk is a file system whose power can be cut at any moment: of what was written since the
// last sync of a file any part may be there.
type disk struct {
	vfs.VFS
	files map[string]*medium
	each  func() // is called after each change
}

type medium struct {
	synced []byte
	since  []change
}

type change struct {
	at   int64
	data []byte // nil: the file is cut there
}

func (c change) on(b []byte) []byte {
	if c.data == nil {
		return b[:min(int64(len(b)), c.at)]
	}
	if missing := c.at + int64(len(c.data)) - int64(len(b)); missing > 0 {
		b = append(b, make([]byte, missing)...)
	}
	copy(b[c.at:], c.data)
	return b
}

func (d *disk) OpenFilename(name *vfs.Filename, flags vfs.OpenFlag) (vfs.File, vfs.OpenFlag, error) {
	f, flags, err := vfsutil.WrapOpenFilename(d.VFS, name, flags)
	if err != nil || name == nil {
		return f, flags, err
	}
	if d.files[name.String()] == nil {
		d.files[name.String()] = new(medium)
	}
	return &recorded{f, d, d.files[name.String()]}, flags, nil
}

func (d *disk) Delete(name string, syncDir bool) error {
	delete(d.files, name)
	return d.VFS.Delete(name, syncDir)
}

// cut writes what is left after a power cut into a folder.
func (d *disk) cut(t testing.TB, to string, rnd *rand.Rand) {
	t.Helper()
	for _, name := range slices.Sorted(maps.Keys(d.files)) { // a fixed order keeps the seed reproducible
		m := d.files[name]
		b := append([]byte{}, m.synced...)
		first, some, last := rnd.IntN(len(m.since)+1), rnd.IntN(3), rnd.IntN(len(m.since)+1)
		for i, c := range m.since {
			if some == 0 && rnd.IntN(4) > 0 || some == 1 && i < last || some == 2 && i >= first {
				b = c.on(b)
			}
		}
		if err := os.WriteFile(filepath.Join(to, filepath.Base(name)), b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

type recorded struct {
	vfs.File
	disk   *disk
	medium *medium
}

func (r *recorded) SharedMemory() vfs.SharedMemory { return vfsutil.WrapSharedMemory(r.File) }

func (r *recorded) WriteAt(p []byte, off int64) (int, error) {
	r.medium.since = append(r.medium.since, change{off, append([]byte{}, p...)})
	r.disk.each()
	return r.File.WriteAt(p, off)
}

func (r *recorded) Truncate(size int64) error {
	r.medium.since = append(r.medium.since, change{size, nil})
	r.disk.each()
	return r.File.Truncate(size)
}

func (r *recorded) Sync(flags vfs.SyncFlag) error {
	for _, c := range r.medium.since {
		r.medium.synced = c.on(r.medium.synced)
	}
	r.medium.since = nil
	r.disk.each()
	return r.File.Sync(flags)
}

func do(t testing.TB, c *sqlite3.Conn, text string) {
	t.Helper()
	if err := c.Exec(text); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
}

func number(t testing.TB, c *sqlite3.Conn, text string) (n int) {
	t.Helper()
	s, _, err := c.Prepare(text)
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	defer s.Close()
	if s.Step() {
		n = s.ColumnInt(0)
	}
	if err := s.Err(); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return n
}

func open(t testing.TB, path, files string) *sqlite3.Conn {
	t.Helper()
	c, err := sqlite3.Open("file:" + path + "?vfs=" + files)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// inspect opens what a power cut left as everybody would, and returns the last transaction
// that is there. It has to be there whole.
func inspect(t testing.TB, path string) int {
	t.Helper()
	if err := Recover(path); err != nil {
		t.Fatal(err)
	}
	c, err := sqlite3.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if number(t, c, `SELECT COUNT(*) FROM pragma_integrity_check WHERE integrity_check <> 'ok'`) > 0 {
		t.Fatal("the database is broken")
	}
	last := number(t, c, `SELECT n FROM last`)
	if wrong := number(t, c, `SELECT COUNT(*) FROM data WHERE n <> (SELECT n FROM last)`); wrong > 0 {
		t.Fatalf("%d rows are of another transaction than the %dth", wrong, last)
	}
	return last
}

// TestPowerCut cuts the power at random moments, with readers that hold checkpoints up, and
// transactions that make the database larger and smaller.
func TestPowerCut(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	rnd := testkit.Rand(t)
	d := &disk{VFS: vfs.Find(""), files: map[string]*medium{}, each: func() {}}
	f := New(t.Name())
	defer f.Close()
	f.VFS = d
	path := filepath.Join(t.TempDir(), "db")
	c := open(t, path, f.Name())
	defer c.Close()
	do(t, c, `PRAGMA journal_mode = wal; PRAGMA synchronous = normal; PRAGMA auto_vacuum = incremental; PRAGMA wal_autocheckpoint = 60`)
	do(t, c, `CREATE TABLE last (n INTEGER); INSERT INTO last VALUES (0); CREATE TABLE data (id INTEGER PRIMARY KEY, n INTEGER, fill BLOB); PRAGMA wal_checkpoint(TRUNCATE)`)
	reader := open(t, path, f.Name())
	defer reader.Close()
	cuts, saved, reads, rare, turns := 0, 0, false, 60, 80
	if testkit.In(testkit.Chaos) {
		rare, turns = 20, 1000
	}
	d.each = func() {
		if rnd.IntN(rare) > 0 {
			return
		}
		cuts++
		to := t.TempDir()
		d.cut(t, to, rnd)
		if last := inspect(t, filepath.Join(to, "db")); last < saved {
			t.Fatalf("the last transaction is the %dth, and the %dth was saved", last, saved)
		}
	}
	for n := 1; n <= turns; n++ {
		do(t, c, fmt.Sprintf(`BEGIN IMMEDIATE; UPDATE last SET n = %d; UPDATE data SET n = %[1]d;
			INSERT INTO data (n, fill) SELECT %[1]d, randomblob(%d) FROM data UNION ALL SELECT %[1]d, randomblob(9); DELETE FROM data WHERE id %% 7 = %d OR id > 80; COMMIT`, n, rnd.IntN(600), rnd.IntN(7)))
		switch rnd.IntN(20) {
		case 0:
			do(t, c, `PRAGMA incremental_vacuum`)
		case 1:
			do(t, c, `BEGIN; UPDATE last SET n = -1; UPDATE data SET n = -1; ROLLBACK`)
		case 2, 5, 6, 7:
			if err := f.Save(); err != nil {
				t.Fatal(err)
			}
			saved = n
		case 3, 4:
			if reads = !reads; reads {
				do(t, reader, `BEGIN; SELECT n FROM last`)
				number(t, reader, `SELECT n FROM last`)
			} else {
				do(t, reader, `COMMIT`)
			}
		}
	}
	t.Logf("the power was cut %d times", cuts)
	if cuts < 3 {
		t.Error("that is too rare to tell anything")
	}
}

// TestLargeTransaction has one that needs more memory than it may have.
func TestLargeTransaction(t *testing.T) {
	t.Parallel()
	f := New(t.Name())
	defer f.Close()
	path := filepath.Join(t.TempDir(), "db")
	c := open(t, path, f.Name())
	do(t, c, `PRAGMA journal_mode = wal; PRAGMA synchronous = normal; CREATE TABLE last (n INTEGER); INSERT INTO last VALUES (1); CREATE TABLE data (n INTEGER, fill BLOB)`)
	do(t, c, fmt.Sprintf(`BEGIN; INSERT INTO data VALUES (1, zeroblob(%d)), (1, randomblob(5000000)); COMMIT`, inMemory))
	if n := number(t, c, `SELECT LENGTH(fill) FROM data`); n != inMemory {
		t.Errorf("%d bytes are there; want %d", n, inMemory)
	}
	if err := c.Close(); err != nil {
		t.Fatal(err)
	}
	if left, _ := filepath.Glob(path + "-*"); len(left) > 0 { //nolint:errcheck // the pattern is one
		t.Errorf("%v are left", left)
	}
	inspect(t, path)
}

// TestSparesTheDisk changes the same few pages again and again.
func TestSparesTheDisk(t *testing.T) {
	t.Parallel()
	var written int64
	d := &disk{VFS: vfs.Find(""), files: map[string]*medium{}, each: func() {}}
	f := New(t.Name())
	defer f.Close()
	f.VFS = d
	c := open(t, filepath.Join(t.TempDir(), "db"), f.Name())
	defer c.Close()
	do(t, c, `PRAGMA journal_mode = wal; PRAGMA synchronous = normal; CREATE TABLE last (n INTEGER); INSERT INTO last VALUES (0)`)
	d.each = func() { written++ }
	for range 900 {
		do(t, c, `UPDATE last SET n = n + 1`)
	}
	if written != 0 {
		t.Errorf("%d times something was written", written)
	}
	if err := f.Save(); err != nil {
		t.Fatal(err)
	}
	if written > 10 {
		t.Errorf("to save a page %d times something was written", written)
	}
}
