package ledger

import "testing"

// A retry on another node can arrive between the last commit of a run and the end of its call.
func TestTheLastCommitRetainsTheEntryOfAnAbandonedRequest(t *testing.T) {
	for _, senderWaits := range []bool{true, false} {
		p := &progress{key: digest("run"), request: &request{
			fingerprint: digest("request"), fromSender: true,
			senderWaits: func() bool { return senderWaits }, isAnnounced: func() bool { return true },
		}}
		entries := p.requestEntries(&header{Done: true})
		if len(entries) != 1 || (entries[0].Value == nil) != senderWaits {
			t.Errorf("the sender waits: %t; got the entries %v", senderWaits, entries)
		}
	}
}
