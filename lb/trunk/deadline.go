package trunk

import "time"

// deadline is the read or write deadline of a stream. It is guarded by stream.mu.
type deadline struct {
	expiresAt time.Time // zero means none
	expired   bool
	timer     *time.Timer
}

// set changes the deadline. When the deadline passes, onExpiry is called without stream.mu held.
func (d *deadline) set(expiresAt time.Time, onExpiry func()) {
	d.expiresAt = expiresAt
	d.stop()
	if d.updateExpired(); d.expired || expiresAt.IsZero() {
		return
	}
	if d.timer == nil {
		d.timer = time.AfterFunc(time.Until(expiresAt), onExpiry)
		return
	}
	d.timer.Reset(time.Until(expiresAt))
}

// updateExpired sets d.expired according to the current time.
func (d *deadline) updateExpired() {
	d.expired = !d.expiresAt.IsZero() && !time.Now().Before(d.expiresAt)
}

// stop stops the expiry timer, if there is one.
func (d *deadline) stop() {
	if d.timer != nil {
		d.timer.Stop()
	}
}
