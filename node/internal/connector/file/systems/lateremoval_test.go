//go:build unix

package systems_test

import (
	"os"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
)

// The server removes a file during the call, after it has retained an earlier one.
func TestLateRemovalOfClaims(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	const deleting = `,"after":"delete"`
	for _, event := range []string{"crash", "takeover", "stop", "failure"} {
		t.Run(event, func(t *testing.T) {
			t.Parallel()
			eachPartner(t, quirks{}, func(t *testing.T, s *site, p *partner) {
				node := connector.Subscription{Dir: t.TempDir(), Exclusive: true}
				c := s.channel(deleting, node)
				s.put("earlier", "retained")
				c.settle(c.next("earlier"), connector.Done)
				s.put("a", "content")
				d := c.next("a")
				s.check(s.store.remove(s.folder + "/work/a/orders/a"))

				switch event {
				case "takeover":
					got := s.channelOn("b", deleting, connector.Subscription{Exclusive: true}).problems()
					if !strings.Contains(got, "the server removed a while node a was processing it") {
						t.Errorf("the problems are %q", got)
					}
				case "stop":
					c.settle(d, connector.Returned)
					s.check(c.source.Close())
					s.wantFiles("a")
				case "failure":
					c.settle(d, connector.Dead)
					s.wantFiles("failed/a", "failed/a.error.json")
				}
				c = s.channel(deleting, node)
				if event == "failure" {
					var err error
					d, err = c.source.(connector.Reclaimer).Reclaim(t.Context(), d.ID)
					s.check(err)
				} else {
					d = c.next("a")
				}
				s.wantContent(d, "content")
				c.settle(d, connector.Done)
				s.wantFiles()
				s.wantNoCopies(node.Dir)
				if left, err := os.ReadDir(p.path(s.folder + "/work/a/orders")); err != nil || len(left) > 0 {
					t.Errorf("the work folder has %v (%v)", left, err)
				}
			}, "sftp", "ftp")
		})
	}
}

func TestAdoptedFileIsNotUploaded(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	const deleting = `,"after":"delete"`
	eachPartner(t, quirks{}, func(t *testing.T, s *site, _ *partner) {
		node := connector.Subscription{Dir: t.TempDir(), Exclusive: true}
		s.put("a", "content")
		s.channel(deleting, node).next("a")
		successor := s.channelOn("b", deleting, connector.Subscription{Dir: t.TempDir(), Exclusive: true})
		successor.settle(successor.next("a"), connector.Done)

		s.check(s.channel(deleting, node).source.Close())
		s.wantFiles()
		s.wantNoCopies(node.Dir)
	}, "sftp", "ftp")
}

// A receipt that outlives its file makes other nodes report a file as lost that was processed.
func TestLostResponseLeavesNoReceipt(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	const deleting = `,"after":"delete"`
	for _, event := range []string{"success", "failure", "stop", "restart"} {
		t.Run(event, func(t *testing.T) {
			t.Parallel()
			eachPartner(t, quirks{}, func(t *testing.T, s *site, p *partner) {
				node := connector.Subscription{Dir: t.TempDir()}
				c := s.channel(deleting, node)
				s.put("a", "content")
				if event == "restart" { // the receipt exists, and the next source cannot test the server
					c.next("a")
					c = s.channel(deleting, node)
					p.disconnectAfter("mkdir", 0)
				} else {
					p.disconnectAfter("mkdir", 1) // the first folder tests the server
				}
				d := c.next("a")
				if !p.hasDisconnected() {
					t.Fatal("the server did not disconnect")
				}
				switch event {
				case "stop":
					s.check(c.source.Close())
					s.wantFiles("a")
				case "failure":
					c.settle(d, connector.Dead)
				default:
					c.settle(d, connector.Done)
				}
				if got := s.channelOn("b", deleting, connector.Subscription{}).problems(); got != "" {
					t.Errorf("another node reports %q", got)
				}
			}, "sftp", "ftp")
		})
	}
}
