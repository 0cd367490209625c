package raftgroup

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/odb"
)

const (
	// noticeProtocol is the ALPN name by which a rescued cluster sends a [removalReply] unasked, because
	// a removed host may know none of its addresses.
	noticeProtocol    = "signalbox-removal-notice/1"
	maxPendingNotices = 4
	// noticePeriod is how long after a removal the host's address is contacted.
	noticePeriod = 30 * 24 * time.Hour
)

func (g *Group) noticeInterval() time.Duration { return 2 * baseInterval(g.cfg.Profile) }

// notifyRemoved sends notices until ctx is done.
func (g *Group) notifyRemoved(ctx context.Context) error {
	tick := time.NewTicker(g.noticeInterval())
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		if o := g.currentReplica(); o != nil && g.MayBeRescued() {
			g.sendNotices(ctx, o)
		}
	}
}

func (g *Group) sendNotices(ctx context.Context, o *openReplica) {
	ctx, cancel := context.WithTimeout(ctx, g.noticeInterval())
	defer cancel()
	all, listErr := o.Known(ctx)
	h, err := o.history(ctx)
	if listErr != nil || err != nil || h.Epoch == 0 {
		return
	}
	now := time.Now()
	if g.cfg.Clock != nil {
		now = g.cfg.Clock()
	}
	for _, m := range all {
		g.removedNames.Store(m.ID, m.Name)
	}
	var sending sync.WaitGroup
	for _, m := range noticeRecipients(all, now) {
		sending.Go(func() { g.sendNotice(ctx, m, h) })
	}
	sending.Wait()
}

// noticeRecipients returns the recently removed nodes whose address no member has taken over. A restored
// copy does not contact the nodes of its original.
func noticeRecipients(all []odb.Member, now time.Time) []odb.Member {
	return slices.DeleteFunc(slices.Clone(all), func(m odb.Member) bool {
		if m.Removed.IsZero() || now.Sub(m.Removed) > noticePeriod || m.Control == "" {
			return true
		}
		return slices.ContainsFunc(all, func(other odb.Member) bool {
			return other.Removed.IsZero() && other.Control == m.Control || other.By == enrolledByRestore && other.Joined.After(m.Joined)
		})
	})
}

// sendNotice authenticates the host by its key. The second protocol only detects one with an earlier release.
func (g *Group) sendNotice(ctx context.Context, m odb.Member, h history) {
	config := g.cfg.Trust.ClientTLS("", noticeProtocol, cluster.StandingProtocol)
	config.VerifyConnection = func(s tls.ConnectionState) error {
		if id, err := cluster.IDOf(s.PeerCertificates[0].PublicKey); err != nil || id != m.ID {
			return errors.New("a different host responded")
		}
		return nil
	}
	conn, err := (&tls.Dialer{Config: config}).DialContext(ctx, "tcp", m.Control)
	if err != nil {
		return
	}
	defer conn.Close() //nolint:errcheck // the notice is repeated
	g.noteRunning(m.ID, conn.RemoteAddr())
	if err := errors.Join(conn.SetDeadline(time.Now().Add(g.noticeInterval())), json.NewEncoder(conn).Encode(removalReply{Removal: &h})); err != nil {
		g.log.DebugContext(ctx, "cannot notify a removed node", "name", m.Name, "error", err)
	}
}

// receiveNotice passes a notice from a member, or from a host with a certificate of the cluster, to the next check.
func (g *Group) receiveNotice(conn *tls.Conn) {
	from, err := cluster.IDOf(conn.ConnectionState().PeerCertificates[0].PublicKey)
	if listed, _ := g.cfg.IsMember(from); !listed {
		err = g.verifyCertificate(conn.ConnectionState())
	}
	if err != nil || conn.SetDeadline(time.Now().Add(handshakeTimeout)) != nil {
		return
	}
	notice := removalReply{from: from}
	if json.NewDecoder(io.LimitReader(conn, maxRemovalReply)).Decode(&notice) != nil || notice.Removal == nil {
		return
	}
	select {
	case g.removal.notices <- notice:
	default: // it is repeated
	}
}

// sighting is a contact with a removed node.
type sighting struct {
	name, host string
	at         time.Time
}

func (g *Group) noteRunning(id string, address net.Addr) {
	host, _, _ := net.SplitHostPort(address.String())
	name := id
	if known, ok := g.removedNames.Load(id); ok {
		name = fmt.Sprint(known)
	}
	if _, seen := g.sightings.Swap(id, sighting{name, host, time.Now()}); !seen {
		g.log.Warn("a removed node is running", "id", id, "host", host)
	}
}

// Problems reports the removed nodes of a rescued cluster that were running a moment ago.
func (g *Group) Problems() (all []odb.Problem) {
	for _, value := range g.sightings.Range {
		if s, ok := value.(sighting); ok && time.Since(s.at) < 3*g.noticeInterval() {
			reason := fmt.Sprintf("the removed node %s is running on %s and may repeat deliveries and jobs; stop it and empty its data directory", s.name, s.host)
			all = append(all, odb.Problem{Kind: "host", Name: s.host, Reason: reason})
		}
	}
	slices.SortFunc(all, func(a, b odb.Problem) int { return strings.Compare(a.Reason, b.Reason) })
	return all
}
