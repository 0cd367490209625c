package autobackup

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/odb"
)

// manual is a schedule that runs only when it is started.
const manual = `"enabled":false,`

func TestRetentionDeletesOnlyOwnFiles(t *testing.T) {
	inCluster(t, manual+`"keep":2,"path":"sb/"`, func(r *rig) {
		first := r.run().Last.File
		old := strings.Replace(first, "-2000", "-1999", 1)
		foreign := []string{
			"sb/notes.txt", "sb/cluster.sbx", "sb/copy-of-" + old, "sb/" + old + ".bak", "sb/.other.part", "sb/sub/" + old, old,
			"sb/" + strings.ToUpper(old), "sb/" + strings.Replace(old, "c1c1", "d2d2", 1), "sb/" + old[:len(old)-12] + "00000000.sbx",
		}
		for _, name := range foreign {
			r.vault.put(name, []byte("foreign"))
		}
		second := r.run().Last.File
		r.wantFiles(append(foreign, "sb/"+first, "sb/"+second)...)
		r.def.Name = "renamed"
		r.define(manual + `"keep":2,"path":"sb"`)
		third := r.run().Last.File
		r.wantFiles(append(foreign, "sb/"+second, "sb/"+third)...)

		if files, err := r.Files(r.t.Context(), "renamed"); err != nil || len(files) != 2 || files[0].Name != third {
			r.t.Errorf("listed %+v, %v; want %s and %s", files, err, third, second)
		}
		for _, name := range []string{"notes.txt", "../" + old, "sub/" + old, first} {
			if err := r.Read(r.t.Context(), "renamed", name, func(io.Reader, int64) error { return nil }); odb.KindOf(err) != odb.NotFound {
				r.t.Errorf("download of %s: %v, want NotFound", name, err)
			}
		}
	})
}

func TestNewFileOutlivesFilesFromTheFuture(t *testing.T) {
	inCluster(t, manual+`"keep":1`, func(r *rig) {
		r.vault.put(strings.Replace(r.run().Last.File, "-2000", "-2099", 1), []byte("written with a wrong clock"))
		r.wantFiles(r.run().Last.File)
	})
}

func flip(at func(size int) int) func([]byte) []byte {
	return func(b []byte) []byte {
		b[at(len(b))] ^= 1
		return b
	}
}

func TestMisbehavingDestination(t *testing.T) {
	var stale []byte
	for name, tc := range map[string]struct {
		faults
		want string
	}{
		"truncates":            {faults{store: func(b []byte) []byte { return b[:len(b)-1] }}, "it is damaged"},
		"stores nothing":       {faults{store: func([]byte) []byte { return nil }}, "it is truncated"},
		"appends":              {faults{store: func(b []byte) []byte { return append(b, 0) }}, "it is damaged"},
		"alters the content":   {faults{store: flip(func(size int) int { return size - 30 })}, "it is damaged"},
		"alters the header":    {faults{store: flip(func(int) int { return 3 })}, "differs from what was written"},
		"returns an older one": {faults{store: func([]byte) []byte { return stale }}, "differs from what was written"},
		"cuts the upload":      {faults{cutUpload: true}, "cannot write signalbox-"},
		"cuts the download":    {faults{cutDownload: true}, "connection reset"},
		"is down":              {faults{down: true}, "cannot list . on connection vault: connection reset"},
	} {
		t.Run(name, func(t *testing.T) {
			inCluster(t, manual+`"keep":1`, func(r *rig) {
				good := r.run().Last.File
				stale = r.vault.files[good]
				r.vault.set(tc.faults)
				if s := r.run(); s.Failures != 1 || !strings.Contains(s.Error, tc.want) || s.Last.File != good || r.archiver.recorded.Load() != 1 {
					r.t.Errorf("got %+v after %d recorded backups; want one failure with %q", s.BackupResults, r.archiver.recorded.Load(), tc.want)
				}
				r.wantFiles(good)
				r.vault.set(faults{})
				s := r.run()
				if r.wantFiles(s.Last.File); s.Failures != 0 || s.Error != "" {
					r.t.Errorf("after the recovery: %+v", s.BackupResults)
				}
			})
		})
	}
}

func TestUndeletableDamagedFilesDoNotDisplaceBackups(t *testing.T) {
	inCluster(t, manual+`"keep":2`, func(r *rig) {
		good := r.run().Last.File
		r.vault.set(faults{cutUpload: true, refuseDeletes: true})
		r.run()
		r.vault.set(faults{store: func(b []byte) []byte { return b[:20] }, refuseDeletes: true})
		for range maxUnverified {
			r.run()
		}
		files, err := r.Files(r.t.Context(), "nightly")
		if s := r.after(0); err != nil || len(files) != maxUnverified || !files[0].Unverified || !strings.Contains(s.Error, "delete them manually") {
			r.t.Fatalf("listed %d files, %v; the error is %q", len(files), err, s.Error)
		}
		r.vault.set(faults{})
		r.wantFiles(good, r.run().Last.File)
	})
}

func TestOlderFilesRemainAfterAProblem(t *testing.T) {
	for want, cause := range map[string]func(*rig){
		"permission denied":          func(r *rig) { r.vault.set(faults{refuseDeletes: true}) },
		"does not list the new file": func(r *rig) { r.vault.set(faults{hideNew: true}) },
		"service code is missing":    func(r *rig) { r.archiver.incomplete.Store(true) },
		"databases of node b":        func(r *rig) { r.archiver.nodeIsDown.Store(true) },
	} {
		inCluster(t, manual+`"keep":1`, func(r *rig) {
			first := r.run().Last.File
			cause(r)
			s := r.run()
			if r.wantFiles(first, s.Last.File); s.Failures != 0 || !strings.Contains(s.Last.Warning, want) {
				r.t.Errorf("got %d failures and the warning %q, want none and %q", s.Failures, s.Last.Warning, want)
			}
			r.vault.set(faults{})
			r.archiver.incomplete.Store(false)
			r.archiver.nodeIsDown.Store(false)
			s = r.run()
			if r.wantFiles(s.Last.File); s.Last.Warning != "" {
				r.t.Errorf("the warning %q remains", s.Last.Warning)
			}
		})
	}
}

func TestWarnsIfNodesDoNotShareTheDestination(t *testing.T) {
	inCluster(t, manual+`"keep":2`, func(r *rig) {
		a, b := r.testNode, r.addNode("b")
		runOn := func(n *testNode, warning string) string {
			r.testNode = n
			last := r.run().Last
			if (last.Warning == "") != (warning == "") || !strings.Contains(last.Warning, warning) {
				r.t.Errorf("the warning is %q, want %q", last.Warning, warning)
			}
			return last.File
		}
		hide := func(name string) { r.check(r.vault.Remove(r.t.Context(), name)) }
		first := runOn(a, "")
		hide(runOn(b, ""))
		hide(runOn(b, "")) // the node's own file was moved
		r.vault.put(strings.Replace(first, "-2000", "-1999", 1), []byte("expired"))
		last := runOn(a, "node a cannot find the previous backup, which node b wrote")
		r.wantFiles(first, last)
		r.define(manual + `"path":"other"`)
		runOn(b, "")
	})
}

func TestFailedTestRestoreSuspendsRetention(t *testing.T) {
	inCluster(t, manual+`"keep":1`, func(r *rig) {
		r.archiver.testError.Store(new(errors.New(strings.Repeat("\"bad\x01\n", 2000))))
		first, s := r.run().Last.File, r.run()
		if r.wantFiles(first, s.Last.File); !strings.Contains(s.Test.Error, "bad") || s.Test.Skipped {
			r.t.Errorf("after a failed test: %+v", s.Test)
		}
		r.archiver.testError.Store(new(fmt.Errorf("%w: 1 GiB", ErrNoSpace)))
		second := s.Last.File
		s = r.run()
		if r.wantFiles(first, second, s.Last.File); s.Test.Skipped {
			r.t.Errorf("a lack of space cleared the failure: %+v", s.Test)
		}
		r.archiver.testError.Store(nil)
		s = r.run()
		if r.wantFiles(s.Last.File); s.Test.Error != "" || s.Test.File != s.Last.File {
			r.t.Errorf("after a successful test: %+v", s.Test)
		}
	})
}

func TestSkippedTestRestoreDoesNotSuspendRetention(t *testing.T) {
	inCluster(t, manual+`"keep":1`, func(r *rig) {
		r.archiver.testError.Store(new(fmt.Errorf("%w: 1 GiB", ErrNoSpace)))
		r.run()
		s := r.run()
		if r.wantFiles(s.Last.File); !s.Test.Skipped {
			r.t.Errorf("after a skipped test: %+v", s.Test)
		}
	})
}

func TestRunsWithinOneSecondGetAscendingNames(t *testing.T) {
	inCluster(t, manual+`"keep":1`, func(r *rig) {
		var names []string
		for range 3 {
			_, err := r.Start(r.t.Context(), "nightly", "ada")
			r.check(err)
			names = append(names, r.after(time.Millisecond).Last.File)
		}
		if r.wantFiles(names[2]); !slices.IsSorted(names) || names[0] == names[2] {
			r.t.Errorf("the names are %q", names)
		}
	})
}
