package file_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/internal/connector/folder"
	"signalbox.internal/odb"
)

// inbox is a real folder with the channel orders on it. The operation named by broken
// ("read work/a/orders/1.csv") fails.
type inbox struct {
	file.System
	t       *testing.T
	dir     string
	source  connector.Source
	broken  string
	dropped int64
	seen    []*connector.Delivery
}

func newInbox(t *testing.T, after string) *inbox {
	t.Helper()
	in := &inbox{t: t, dir: t.TempDir()}
	link, err := folder.Connector{Own: in.dir}.Open(&odb.OutgoingSpec{Folder: odb.FolderRules{Root: "."}}, host{})
	if err != nil {
		t.Fatal(err)
	}
	in.System = link.(file.System)
	spec, err := odb.Decode("channel", []byte(`{"transport":"file","connection":"inbox","service":"s","file":{"settle":"0s","every":"1s","after":"`+after+`"}}`))
	if err != nil {
		t.Fatal(err)
	}
	in.source, err = file.Receive(t.Context(), in, "a", connector.Subscription{Named: odb.Named[*odb.ChannelSpec]{Definition: odb.Definition{Name: "orders"}, S: spec.(*odb.ChannelSpec)}})
	if err != nil {
		t.Fatal(err)
	}
	return in
}

func (in *inbox) try(op, name string, do func() error) error {
	if in.broken == op+" "+name {
		return errors.New("injected failure")
	}
	return do()
}

func (in *inbox) Replace(ctx context.Context, from, to string) error {
	return in.try("move", from, func() error { return in.System.Replace(ctx, from, to) })
}

func (in *inbox) Rename(ctx context.Context, from, to string) error {
	return in.try("move", from, func() error { return in.System.Rename(ctx, from, to) })
}

func (in *inbox) Remove(ctx context.Context, name string) error {
	return in.try("remove", name, func() error { return in.System.Remove(ctx, name) })
}

func (in *inbox) Read(ctx context.Context, name string, offset, length int64) (body []byte, err error) {
	err = in.try("read", name, func() error {
		body, err = in.System.Read(ctx, name, offset, length)
		return err
	})
	return body, err
}

// drop creates files that contain their own names.
func (in *inbox) drop(names ...string) {
	in.t.Helper()
	for _, name := range names {
		in.dropped++ // a distinct time gives a distinct message id
		path, modified := filepath.Join(in.dir, name), time.Unix(in.dropped, 0)
		if err := errors.Join(os.WriteFile(path, []byte(name), 0o600), os.Chtimes(path, modified, modified)); err != nil {
			in.t.Fatal(err)
		}
	}
}

// expect settles all deliveries of the next five polls and compares their contents.
func (in *inbox) expect(v connector.Verdict, want ...string) {
	in.t.Helper()
	ctx, cancel := context.WithTimeout(in.t.Context(), 4500*time.Millisecond)
	defer cancel()
	var got []string
	for len(got) <= len(want) {
		d, err := in.source.Next(ctx)
		if ctx.Err() != nil {
			break
		}
		if err != nil {
			in.t.Fatalf("the channel stops: %v", err)
		}
		got = append(got, string(d.Body))
		in.seen = append(in.seen, d)
		in.settle(d, v, "first")
	}
	if !slices.Equal(got, want) {
		in.t.Errorf("delivered %q, want %q", got, want)
	}
}

func (in *inbox) settle(d *connector.Delivery, v connector.Verdict, reason string) {
	in.t.Helper()
	record, err := json.Marshal(connector.Failure{ID: d.ID, Message: d.ID, Channel: "orders", Error: reason})
	if err = errors.Join(err, d.Settle(in.t.Context(), v, record)); err != nil {
		in.t.Fatalf("the channel stops: %v", err)
	}
}

func (in *inbox) stuck() string {
	return fmt.Sprint(in.source.(connector.Inspector).Inspect(in.t.Context()))
}

// count returns the number of files below a folder.
func (in *inbox) count(folder string) (n int) {
	in.t.Helper()
	err := filepath.WalkDir(filepath.Join(in.dir, folder), func(_ string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			n++
		}
		return err
	})
	if err != nil {
		in.t.Fatal(err)
	}
	return n
}

func TestBadFileBlocksNoOther(t *testing.T) {
	testkit.NoRerun(t)
	const claimed = " work/a/orders/1.csv"
	for _, tc := range []struct {
		broken, after string
		verdict       connector.Verdict
		before, later []string // deliveries during and after the failure
		folder        string
		files         int
	}{
		{"move 1.csv", "move", connector.Done, []string{"2.csv"}, []string{"1.csv"}, "done", 2},
		{"read" + claimed, "move", connector.Done, []string{"2.csv"}, []string{"1.csv"}, "done", 2},
		{"move" + claimed, "move", connector.Done, []string{"1.csv", "2.csv"}, nil, "done", 2},
		{"move" + claimed, "move", connector.Dead, []string{"1.csv", "2.csv"}, nil, "failed", 4},
		{"remove" + claimed, "delete", connector.Done, []string{"1.csv", "2.csv"}, nil, ".", 0},
	} {
		testkit.Bubble(t, func(t *testing.T) {
			in := newInbox(t, tc.after)
			in.broken = tc.broken
			in.drop("1.csv", "2.csv")
			in.expect(tc.verdict, tc.before...)
			if got := in.stuck(); !strings.Contains(got, "1.csv") || !strings.Contains(got, "injected failure") {
				t.Errorf("%s: the problems are %s", tc.broken, got)
			}
			in.broken = ""
			in.expect(tc.verdict, tc.later...)
			if got, n := in.stuck(), in.count(tc.folder); got != "[]" || n != tc.files || in.count(".") != n {
				t.Errorf("%s: after the repair %s has %d files and the problems are %s", tc.broken, tc.folder, n, got)
			}
		})
	}
}

func TestRemovedBadFileIsNoProblem(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		in := newInbox(t, "move")
		in.broken = "move 1.csv"
		in.drop("1.csv")
		in.expect(connector.Done)
		if err := in.Remove(t.Context(), "1.csv"); err != nil {
			t.Fatal(err)
		}
		in.expect(connector.Done)
		if got := in.stuck(); got != "[]" {
			t.Errorf("the problems are %s", got)
		}
	})
}

// Other nodes must not get a file that was processed but could not be deleted.
func TestCloseKeepsProcessedFile(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Bubble(t, func(t *testing.T) {
		in := newInbox(t, "delete")
		in.broken = "remove work/a/orders/1.csv"
		in.drop("1.csv")
		in.expect(connector.Done, "1.csv")
		if err := in.source.Close(); err == nil || in.count("work") != 1 {
			t.Errorf("Close returns %v and leaves %d files in work", err, in.count("work"))
		}
	})
}

// Each name is delivered twice with each verdict, and no file is lost or repeated.
func TestAwkwardNames(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Bubble(t, func(t *testing.T) {
		names := []string{"a." + strings.Repeat("e", 253), strings.Repeat("m", 248) + ".json", "x", "x.error.json", strings.Repeat("ü", 127)}
		in := newInbox(t, "move")
		for _, v := range []connector.Verdict{connector.Done, connector.Done, connector.Dead, connector.Dead} {
			in.drop(names...)
			in.expect(v, names...)
		}
		failures, err := in.source.(connector.Keeper).Failures(t.Context(), 100)
		if n := len(names); err != nil || len(failures) != 2*n || in.count("done") != 2*n || in.count("failed") != 4*n {
			t.Errorf("%d failures, %v; done has %d files and failed %d", len(failures), err, in.count("done"), in.count("failed"))
		}
		for _, d := range slices.Backward(in.seen[2*len(names):]) {
			in.settle(in.reclaim(d), connector.Done, "")
			time.Sleep(time.Millisecond) // for distinct stamps
		}
		in.has(map[string]int{"done": 4 * len(names), "failed": 0})
	})
}

func TestWindowsSideFilesAreIgnored(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		in := newInbox(t, "move")
		in.drop("~$orders.xlsx", "Thumbs.db", "Desktop.ini", "orders.xlsx:Zone.Identifier", "orders.xlsx", "~1.csv")
		in.expect(connector.Done, "orders.xlsx", "~1.csv")
	})
}
