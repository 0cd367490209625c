//go:build unix

package systems_test

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/service"
)

// unverified is a remote system in which the two Stat calls after a download fail.
type unverified struct {
	file.System
	file.Remote
	failures int
}

func (u *unverified) Open(ctx context.Context, name string) (file.Reader, error) {
	u.failures = 2
	return u.System.Open(ctx, name)
}

func (u *unverified) Stat(ctx context.Context, name string) (file.Info, error) {
	if u.failures > 0 {
		u.failures--
		return file.Info{}, connector.Unavailable("c", false, errors.New("the connection was lost"))
	}
	return u.System.Stat(ctx, name)
}

func (s *site) unverified() *site {
	wrapped := *s
	wrapped.system = &unverified{System: s.system, Remote: s.system.(file.Remote)}
	return &wrapped
}

// stagedCopy returns the path of the node's only copy, and makes it two hours old.
func (s *site) stagedCopy(node connector.Subscription) string {
	s.t.Helper()
	records, _ := filepath.Glob(filepath.Join(node.Dir, "claims", "*.json"))
	if len(records) != 1 {
		s.t.Fatalf("the node has the records %q", records)
	}
	content, old := strings.TrimSuffix(records[0], ".json"), time.Now().Add(-2*time.Hour)
	s.check(os.Chtimes(content, old, old))
	return content
}

func TestFailedResendLeavesNoCopy(t *testing.T) {
	t.Parallel()
	eachPartner(t, quirks{}, func(t *testing.T, s *site, _ *partner) {
		s.put("a", "content")
		c := s.channel("", connector.Subscription{})
		d := c.next("a")
		c.settle(d, connector.Dead)

		node := connector.Subscription{Dir: t.TempDir()}
		c = s.unverified().channel("", node)
		if _, err := c.source.(connector.Reclaimer).Reclaim(t.Context(), d.ID); err == nil {
			t.Fatal("the resend has started")
		}
		s.check(c.source.Close())
		s.wantFiles("failed/a", "failed/a.error.json")
		s.wantNoCopies(node.Dir)
	}, "sftp")
}

// A copy that must not be uploaded is reported until it is deleted, and does not block its name.
func TestDoubtfulCopyIsReported(t *testing.T) {
	t.Parallel()
	for name, reason := range map[string]string{"old": "another node may have", "moved": "the channel now uses", "keep": "no longer moves or deletes"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			eachPartner(t, quirks{}, func(t *testing.T, s *site, _ *partner) {
				node, settings := keeping(), `,"after":"delete"`
				node.Dir = t.TempDir()
				s.put("a", "first")
				if _, err := s.unverified().channel(settings, node).source.Next(t.Context()); err == nil {
					t.Fatal("the file was delivered")
				}
				content := s.stagedCopy(node)
				s.check(s.store.remove(s.folder + "/work/a/orders/a")) // another node has processed it
				switch name {
				case "moved":
					s.folder = "other"
					s.check(s.store.mkdir(s.folder))
					s.connect(s.port, nil)
				case "keep":
					settings = `,"after":"keep"`
				}
				s.put("a", "the second")
				s.wantContent(s.channel(settings, node).next("a"), "the second")

				c := s.channel(settings, node) // the node restarts while the path is in use
				s.check(c.next("a").Settle(t.Context(), connector.Done, nil))
				if got := c.problems(); !strings.Contains(got, content) || !strings.Contains(got, reason) {
					t.Errorf("the problems are %q", got)
				}
				s.check(os.Remove(content))
				s.check(c.source.Close())
				if got := c.problems(); got != "" {
					t.Errorf("the problems remain: %q", got)
				}
			}, "sftp")
		})
	}
}

func TestOldCopyOfRemovedFileIsUploaded(t *testing.T) {
	t.Parallel()
	eachPartner(t, quirks{once: true}, func(t *testing.T, s *site, _ *partner) {
		node := connector.Subscription{Dir: t.TempDir()}
		s.put("a", "content")
		s.crashing(false).channel("", node).next("a")
		s.stagedCopy(node)
		s.wantContent(s.channel("", node).next("a"), "content")
	}, "sftp")
}

func TestLargeFileIsNotStaged(t *testing.T) {
	t.Parallel()
	eachPartner(t, quirks{spool: service.NewSpool(t.TempDir(), 1000)}, func(t *testing.T, s *site, _ *partner) {
		node, content := connector.Subscription{Dir: t.TempDir()}, lines(2000)
		s.put("a", content)
		s.wantContent(s.channel(`,"batch":9`, node).next("a"), content)
		if _, err := os.Stat(filepath.Join(node.Dir, "claims")); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("the file was staged (%v)", err)
		}
	}, "sftp")
}
