package raftgroup

import (
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/odb"
)

func (h history) newestMember() (newest string) {
	for id := range h.Removed {
		if h.hasMember(id) {
			newest = max(newest, id)
		}
	}
	return newest
}

func TestOnlyALaterHistoryEvicts(t *testing.T) {
	t.Parallel()
	at := func(epoch, id uint64, nodes string, restored ...string) history { // "-a" is a removed node
		h := history{Epoch: epoch, EpochID: id, Removed: map[string]bool{}, Restored: restored}
		for node := range strings.FieldsSeq(nodes) {
			name, removed := strings.CutPrefix(node, "-")
			h.Removed[name] = removed
		}
		return h
	}
	for name, c := range map[string]struct {
		own, peer     history
		witness, want bool
	}{
		"removed while offline":      {at(0, 0, "a b"), at(0, 0, "-a b"), false, true},
		"replaced after a rescue":    {at(0, 0, "a b c"), at(1, 7, "-a b -c d"), false, true},
		"in a restored cluster":      {at(0, 0, "a b", "b"), at(1, 7, "-a b", "b"), false, true},
		"rescue lacks a join":        {at(0, 0, "a b c d"), at(1, 7, "-a b -c"), false, true},
		"and has only new nodes":     {at(0, 0, "a b c d"), at(1, 7, "-a -b -c e"), false, true},
		"second rescue lacks one":    {at(1, 7, "a b c d"), at(2, 8, "-a b -c e"), false, true},
		"rescue lacks its join":      {at(0, 0, "a b c"), at(1, 7, "b -c"), false, true},
		"rescue lacks a removal":     {at(0, 0, "a -b c"), at(1, 7, "-a b c"), false, true},
		"joining after a rescue":     {at(0, 0, ""), at(1, 7, "b -c"), false, false},
		"removed host, rescued":      {at(0, 0, "a b -c"), at(1, 7, "-a b c"), false, false},
		"and joined by another":      {at(0, 0, "a b -c"), at(1, 7, "-a b c e"), false, false},
		"original of a restore":      {at(0, 0, "a -b", "a"), at(1, 7, "-b e"), false, false},
		"not replaced":               {at(0, 0, "a b c"), at(1, 7, "a b -c"), false, false},
		"stale side":                 {at(1, 7, "a b c"), at(0, 0, "-a b c"), false, false},
		"stale side, rescued":        {at(1, 7, "a b c"), at(1, 8, "-a b c"), false, false},
		"stale side, rescued twice":  {at(1, 7, "a -b -c"), at(2, 8, "-a b -c e"), false, false},
		"stale side, all replaced":   {at(1, 7, "a -b d"), at(2, 8, "-a -b e"), false, false},
		"test copy":                  {at(0, 0, "a b"), at(0, 0, "-a -b r", "r"), false, false},
		"test copy, rescued":         {at(0, 0, "b"), at(1, 7, "-b r", "r"), true, false},
		"witness, after a rescue":    {at(0, 0, "b c"), at(1, 7, "b -c"), true, true},
		"witness, in the same epoch": {at(1, 7, "b c"), at(1, 7, "b c"), true, false},
	} {
		if got := c.peer.evicts("a", c.peer.newestMember(), c.witness, c.own); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}

func TestLastSeenIsNotTheTimeOfTheElection(t *testing.T) {
	t.Parallel()
	g, now := New(Config{}), time.Now()
	if got := g.lastSeen(now, member.View{Heard: now.Add(-time.Hour)}); now.Sub(got) < 59*time.Minute {
		t.Errorf("a node that was lost an hour ago was seen at %v", got)
	}
	if got := g.lastSeen(now, member.View{}); !got.IsZero() {
		t.Errorf("a node that never responded was seen at %v", got)
	}
}

func TestNoticeRecipients(t *testing.T) {
	t.Parallel()
	now := time.Now()
	at := func(address string) odb.MemberReport { return odb.MemberReport{Control: address} }
	got := noticeRecipients([]odb.Member{
		{ID: "original", Joined: now.Add(-time.Hour), Removed: now, MemberReport: at("a")},
		{ID: "member", By: enrolledByRestore, Joined: now, MemberReport: at("b")},
		{ID: "address reused", Joined: now, Removed: now, MemberReport: at("b")},
		{ID: "long ago", Joined: now, Removed: now.Add(-2 * noticePeriod), MemberReport: at("c")},
		{ID: "lost", Joined: now, Removed: now, MemberReport: at("d")},
	}, now)
	if len(got) != 1 || got[0].ID != "lost" {
		t.Errorf("got %+v, want only the lost node", got)
	}
}
