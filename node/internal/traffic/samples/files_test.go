package samples_test

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

// fileChannel returns a spec with additional fields of the channel and of its file settings.
func fileChannel(fields, fileFields string) string {
	return `"transport":"file","connection":"inbox",` + fields + `"file":{"settle":"0s","every":"20ms","pattern":"*.csv"` + fileFields + "}"
}

// put creates a file atomically.
func (r *rig) put(name, text string, age time.Duration) {
	r.t.Helper()
	to, temporary, modified := filepath.Join(r.dir, name), filepath.Join(r.dir, ".new"), time.Now().Add(-age)
	for _, err := range []error{
		os.MkdirAll(filepath.Dir(to), 0o700), os.WriteFile(temporary, []byte(text), 0o600), os.Chtimes(temporary, modified, modified), os.Rename(temporary, to),
	} {
		if err != nil {
			r.t.Fatal(err)
		}
	}
}

// tree lists the folder's files with their sizes and times.
func (r *rig) tree() (files []string) {
	_ = filepath.WalkDir(r.dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return nil //nolint:nilerr // the channel has just moved it
		}
		if info, err := d.Info(); err == nil {
			files = append(files, fmt.Sprint(filepath.ToSlash(strings.TrimPrefix(path, r.dir)), " ", info.Size(), info.ModTime()))
		}
		return nil
	})
	return files
}

// process has the channel consume a file, and waits until it has the given number of samples.
func (r *rig) process(name, text string, samples int) {
	r.t.Helper()
	r.put(name, text, 0)
	testkit.Eventually(r.t, "the file is a sample", func() bool {
		list, _, _ := r.List(r.t.Context(), "orders", true, reader)
		unfinished := func(file string) bool {
			return strings.HasPrefix(file, "/work/") || strings.HasPrefix(file, "/progress/")
		}
		return len(list) == samples && !slices.ContainsFunc(r.tree(), unfinished)
	})
}

func TestReplayRepeatsFile(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		spec, file string
		calls      int
	}{
		"whole":           {fileChannel(``, ``), "a.csv", 1},
		"blob":            {fileChannel(`"body":"blob",`, ``), "a.csv", 1},
		"batches":         {fileChannel(``, `,"batch":2,"bad_records":"reject"`), "a.csv", 2},
		"subfolder":       {fileChannel(`"body":"blob",`, `,"subfolders":1`), "in/a.csv", 1},
		"deleted":         {fileChannel(retains, `,"after":"delete"`), "a.csv", 1},
		"deleted blob":    {fileChannel(retains+`"body":"blob",`, `,"after":"delete","subfolders":1`), "in/a.csv", 1},
		"deleted batches": {fileChannel(retains, `,"after":"delete","batch":2`), "a.csv", 2},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r, text := newRig(t, "a", t.TempDir(), c.spec), "n,m\n1,a\n2,b\n3,c\n"
			if strings.Contains(c.spec, "reject") {
				text += "4,d,extra\n"
			}
			r.process(c.file, text, 1)
			sample, before := r.list(1)[0], r.tree()
			for range 2 {
				if got, want := r.replay(sample, c.spec), r.received(); !slices.Equal(got, want) || len(got) != c.calls {
					t.Errorf("got  %s\nwant %s", got, want)
				}
			}
			if after := r.tree(); !slices.Equal(after, before) {
				t.Errorf("the folder changed from %q to %q", before, after)
			}
		})
	}
}

func TestReplayUsesGivenFileChannel(t *testing.T) {
	t.Parallel()
	r := newRig(t, "a", t.TempDir(), fileChannel(``, ``))
	r.put("done/2026-01-01/a.csv", "n\n\xe4\n2\n", 0)
	for spec, want := range map[string]string{
		fileChannel(``, `,"charset":"windows-1251"`):                      `[{"n":"д"},{"n":"2"}]`,
		fileChannel(``, `,"batch":1,"charset":"latin1"`):                  `[{"n":"2"}]`,
		fileChannel(``, `,"batch":1,"min_records":5,"charset":"latin1"`):  "invalid: ",
		fileChannel(`"body":"json",`, ``):                                 "invalid: ",
		fileChannel(`"max_body":"3B",`, ``):                               "the limit is 3",
		strings.Replace(fileChannel(``, ``), `"*.csv"`, `"ORD-*.csv"`, 1): "does not pick up this file",
	} {
		if got := r.replay(r.list(1)[0], spec); len(got) == 0 || !strings.Contains(got[len(got)-1], want) {
			t.Errorf("%s: got %s, want %s", spec, got, want)
		}
	}
}

func TestProcessedFilesAreSelected(t *testing.T) {
	t.Parallel()
	spec := fileChannel(`"messages":{"samples":4},`, ``)
	r := newRig(t, "a", t.TempDir(), spec)
	r.wantReason("no_samples")
	for age, name := range []string{
		"2026-01-01/new-but-earlier.csv", "2026-01-02/b-101112.123456789.csv", "2026-01-02/a.csv", "2026-01-02/other.xml", "2026-01-02/sub/other.csv",
		"2026-01-01/large.csv", "2025-12-31/too-old.csv", "notes/x.csv",
	} {
		r.put("done/"+name, "n\n1\n", time.Duration(age)*time.Hour)
	}
	r.put("done/2026-01-01/large.csv", strings.Repeat("x", 16<<20+1), 24*time.Hour)
	list := r.list(4)
	var got []string
	for _, s := range list {
		got = append(got, strings.TrimSpace(s.ID+" "+s.Reason))
	}
	if want := []string{"b.csv", "a.csv", "new-but-earlier.csv", "large.csv too_large"}; !slices.Equal(got, want) {
		t.Fatalf("got %q, want %q", got, want)
	}

	wantOmitted := func(index int, reason string) {
		t.Helper()
		if got := r.replay(list[index], spec); !slices.Equal(got, []string{"not rehearsed: " + reason}) {
			t.Errorf("%s: got %s, want %s", list[index].ID, got, reason)
		}
	}
	r.replay(list[1], spec)
	r.put("done/2026-01-02/a.csv", "n\n2\n", 0)
	wantOmitted(1, "unreadable")
	r.apply(fileChannel(`"messages":{"redact":["iban"]},`, ``))
	wantOmitted(0, "redacted")
	r.apply(fileChannel(`"messages":{"content":"none"},`, ``))
	r.wantReason("no_content")
	r.apply(fileChannel(``, `,"after":"delete"`))
	r.wantReason("samples_off")
}

func TestEachFolderIsListedByOneNode(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		mounted bool
		nodes   string
		want    []int // the samples on the nodes b and c
	}{
		"mounted": {true, "all", []int{1, 0}},
		"local":   {false, "all", []int{1, 1}},
		"pinned":  {true, "c", []int{0, 1}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir, rigs := t.TempDir(), []*rig{}
			for _, node := range []string{"b", "c"} {
				if !c.mounted {
					dir = t.TempDir()
				}
				r := newRig(t, node, dir, fileChannel(`"nodes":"`+c.nodes+`",`, ``))
				r.put("done/2026-01-01/a.csv", "n\n1\n", 0)
				r.put("work/absent/other/x", "", 0)
				r.put("work/"+node+"/other/x", "", 0)
				rigs = append(rigs, r)
			}
			for i, r := range rigs {
				for _, shared := range []bool{false, true} {
					if list, _, err := r.List(t.Context(), "orders", shared, reader); err != nil || len(list) != c.want[i] {
						t.Errorf("node %d with shared=%v: got %d samples and %v, want %d", i, shared, len(list), err, c.want[i])
					}
				}
			}
		})
	}
}
