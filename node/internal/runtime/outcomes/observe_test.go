package outcomes

import "testing"

// A read counts in the digest like a write, so stored records match whichever an operation is declared to be.
func TestObservedDigestIsStable(t *testing.T) {
	tracker := &Tracker{store: new(Store)}
	tracker.store.hasDevices.Store(true)
	for _, op := range []string{"ldap.search", "kv.keys", "imap.fetch", "sql.begin", "modbus.write"} {
		tracker.Observe(op, []byte("{}"), []byte(`{"n":1,"headers":2}`))
	}
	if tracker.journal.changedFirst {
		t.Error("reads count as progress")
	}
	tracker.Observe("file.write", []byte("{}"), "receipt")
	const want = "b41633d597c0223e58797f8e"
	if j := &tracker.journal; j.state != want || j.position != 0 || !j.changedFirst {
		t.Errorf("got the digest %s at position %d with changedFirst=%t, want %s at 0 with true", j.state, j.position, j.changedFirst, want)
	}
}
