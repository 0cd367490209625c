package file_test

import (
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
)

// withFailure runs a test on a folder in which 1.csv has failed.
func withFailure(t *testing.T, after string, test func(in *inbox, first *connector.Delivery)) {
	t.Helper()
	testkit.Bubble(t, func(t *testing.T) {
		in := newInbox(t, after)
		in.drop("1.csv")
		in.expect(connector.Dead, "1.csv")
		test(in, in.seen[0])
	})
}

func (in *inbox) reclaimer() connector.Reclaimer { return in.source.(connector.Reclaimer) }

// reclaim reclaims a failed delivery and checks that the service would see the same message.
func (in *inbox) reclaim(first *connector.Delivery) *connector.Delivery {
	in.t.Helper()
	d, err := in.reclaimer().Reclaim(in.t.Context(), first.ID)
	if err != nil {
		in.t.Fatalf("reclaim %s: %v", first.ID, err)
	}
	if d.ID != first.ID || string(d.Body) != string(first.Body) || d.Type != first.Type || !reflect.DeepEqual(d.Meta, first.Meta) || !d.Redelivered {
		in.t.Errorf("reclaimed %+v, want %+v", d, first)
	}
	return d
}

func (in *inbox) has(counts map[string]int) {
	in.t.Helper()
	for folder, want := range counts {
		if got := in.count(folder); got != want {
			in.t.Errorf("%s has %d files, want %d", folder, got, want)
		}
	}
}

func (in *inbox) wantDead(id string, want bool) {
	in.t.Helper()
	if got, err := in.reclaimer().IsDead(in.t.Context(), id); err != nil || got != want {
		in.t.Errorf("IsDead(%q) = %v, %v", id, got, err)
	}
}

func TestReclaim(t *testing.T) {
	testkit.NoRerun(t)
	withFailure(t, "move", func(in *inbox, first *connector.Delivery) {
		for _, step := range []struct {
			verdict connector.Verdict
			reason  string
		}{{connector.Returned, "first"}, {connector.Dead, "second"}} {
			d := in.reclaim(first)
			in.expect(connector.Done) // polling leaves it alone
			if _, err := in.reclaimer().Reclaim(in.t.Context(), first.ID); !errors.Is(err, connector.ErrNotDead) {
				in.t.Errorf("a second Reclaim returns %v", err)
			}
			in.settle(d, step.verdict, "second")
			if all, err := in.source.(connector.Keeper).Failures(in.t.Context(), 10); err != nil || len(all) != 1 || all[0].Error != step.reason {
				in.t.Errorf("the failures are %+v, %v; want %q", all, err, step.reason)
			}
			in.has(map[string]int{".": 2, "failed": 2})
		}
		in.settle(in.reclaim(first), connector.Done, "")
		in.has(map[string]int{".": 1, "done": 1})
		for _, id := range []string{first.ID, "", "../1.csv", "./"} {
			in.wantDead(id, false)
		}
	})
}

func TestFailedReclaimLeavesTheFileDead(t *testing.T) {
	testkit.NoRerun(t)
	withFailure(t, "move", func(in *inbox, first *connector.Delivery) {
		fails := func(why string) {
			if _, err := in.reclaimer().Reclaim(in.t.Context(), first.ID); err == nil || errors.Is(err, connector.ErrNotDead) {
				in.t.Errorf("%s: Reclaim returns %v", why, err)
			}
			in.wantDead(first.ID, true)
		}
		for _, in.broken = range []string{"move failed/1.csv", "read work/a/orders/1.csv"} {
			fails(in.broken)
		}
		in.broken = ""
		in.drop("1.csv")
		namesake, err := in.source.Next(in.t.Context())
		if err != nil || namesake.Redelivered {
			in.t.Fatalf("a new file with the same name: %+v, %v", namesake, err)
		}
		fails("the name is in use")
		in.settle(namesake, connector.Done, "")
		in.reclaim(first)
	})
}

func TestDiscardKeepsTheFile(t *testing.T) {
	withFailure(t, "delete", func(in *inbox, first *connector.Delivery) {
		for _, want := range []error{nil, connector.ErrNotDead} {
			if err := in.reclaimer().Discard(in.t.Context(), first.ID); !errors.Is(err, want) {
				in.t.Errorf("Discard returns %v, want %v", err, want)
			}
		}
		in.has(map[string]int{".": 2, "discarded": 2})
	})
}

// A file that is moved or copied back is the same message, and leaves one failure at most.
func TestFileIsPutBack(t *testing.T) {
	testkit.NoRerun(t)
	for _, putBack := range []func(from, to string) error{os.Rename, os.Link} {
		withFailure(t, "delete", func(in *inbox, first *connector.Delivery) {
			for _, step := range []struct {
				verdict connector.Verdict
				files   int
			}{{connector.Dead, 2}, {connector.Done, 0}} {
				if err := putBack(filepath.Join(in.dir, "failed/1.csv"), filepath.Join(in.dir, "1.csv")); err != nil {
					in.t.Fatal(err)
				}
				in.expect(step.verdict, "1.csv")
				if d := in.seen[len(in.seen)-1]; d.ID != first.ID || !d.Redelivered || first.Redelivered {
					in.t.Errorf("delivered %+v after %+v", d, first)
				}
				in.has(map[string]int{".": step.files, "failed": step.files})
			}
		})
	}
}

// Name, size and time can be equal for two different files. Neither replaces the other.
func TestDifferentFileWithTheSameID(t *testing.T) {
	testkit.NoRerun(t)
	for verdict, files := range map[connector.Verdict]int{connector.Done: 2, connector.Dead: 4} {
		withFailure(t, "delete", func(in *inbox, _ *connector.Delivery) {
			if err := os.WriteFile(filepath.Join(in.dir, "failed/1.csv"), []byte("other"), 0o600); err != nil {
				in.t.Fatal(err)
			}
			in.dropped = 0
			in.drop("1.csv")
			in.expect(verdict, "1.csv")
			in.has(map[string]int{".": files, "failed": files})
		})
	}
}
