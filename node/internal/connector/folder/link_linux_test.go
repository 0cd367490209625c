package folder_test

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"signalbox.internal/node/internal/connector/file"
)

func TestWatchersSeeWrittenFiles(t *testing.T) {
	t.Parallel()
	b := newBox(t)
	fd, err := unix.InotifyInit1(unix.IN_NONBLOCK | unix.IN_CLOEXEC)
	if err != nil {
		t.Fatal(err)
	}
	defer unix.Close(fd) //nolint:errcheck // only read
	if _, err := unix.InotifyAddWatch(fd, b.out, unix.IN_MOVED_TO); err != nil {
		t.Fatal(err)
	}
	b.Must("file.write", `{"connection":"out","path":"a.csv","text":"x"}`)
	event := make([]byte, 4096)
	_, err = unix.Read(fd, event) // the kernel queues the event before the rename returns
	size := binary.NativeEndian.Uint32(event[12:])
	if name := strings.TrimRight(string(event[unix.SizeofInotifyEvent:][:size]), "\x00"); err != nil || name != "a.csv" {
		t.Errorf("IN_MOVED_TO is raised for %q, %v", name, err)
	}
}

func TestNewFilesGetTheGroupOfTheirFolder(t *testing.T) {
	t.Parallel()
	b := newBox(t)
	groups, err := os.Getgroups()
	if os.Geteuid() == 0 {
		groups = []int{4711}
	}
	groups = slices.DeleteFunc(groups, func(g int) bool { return g == os.Getegid() })
	if err != nil || len(groups) == 0 || os.Chown(b.out, -1, groups[0]) != nil {
		t.Skip("requires root or a second group")
	}
	b.Must("file.write", `{"connection":"out","path":"day/a.csv","text":"x"}`) // no setgid bit, as under the systemd unit
	for _, name := range []string{"day", "day/a.csv"} {
		var stat syscall.Stat_t
		if err := syscall.Stat(filepath.Join(b.out, name), &stat); err != nil || int(stat.Gid) != groups[0] {
			t.Errorf("%s has the group %d, %v; want %d", name, stat.Gid, err, groups[0])
		}
	}
}

func TestNamesThatAreNotUTF8(t *testing.T) {
	t.Parallel()
	b := newBox(t)
	dir := filepath.Join(b.out, "K\xf6ln")
	if err := errors.Join(os.Mkdir(dir, 0o700), os.WriteFile(dir+"/M\xfcller.csv", []byte("a"), 0o600)); err != nil {
		t.Fatal(err)
	}
	only := func(args string) string {
		var all []file.Info
		if err := json.Unmarshal([]byte(b.Must("file.list", `{"connection":"out"`+args+`}`)), &all); err != nil || len(all) != 1 {
			t.Fatalf("list%s returns %v, %v", args, all, err)
		}
		return all[0].Path
	}
	path := only(`,"pattern":"m?ller.csv","path":"` + only("") + `"`)
	on := `{"connection":"out","path":"` + path
	b.is("file.read", on+`"}`, `{"text":"a","size":1,"modified":T}`)
	b.Must("file.write", on+`.json","text":"b"}`)
	b.Must("file.move", on+`.json","to":"`+path+`.old"}`)
	b.Must("file.move", on+`.old","replace":true,"to":"`+path+`"}`)
	b.holds(dir+"/M\xfcller.csv", "b")
	b.is("file.delete", on+`"}`, "true")
}
