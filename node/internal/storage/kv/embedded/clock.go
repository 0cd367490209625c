package embedded

import (
	"strconv"
	"time"
)

// minClockStep is the change of the clock above which expiry times move with it.
const minClockStep = 30 * time.Second

// Now returns the time by which keys expire. It omits a step of the clock until the expiry times have moved.
func (d *Data) Now() time.Time {
	now := d.cfg.Now()
	return now.Add(-d.pendingStep(now))
}

func (d *Data) pendingStep(now time.Time) time.Duration {
	if base := d.clockBase.Load(); base != nil {
		if step := now.Sub(*base) - time.Since(d.opened); step.Abs() > minClockStep {
			return step
		}
	}
	return 0
}

// followClock moves all expiry times by a step of the clock, and logs them; see [Config.RetainsTTL].
func (d *Data) followClock() {
	isPrimary := d.primaryTime.Load() == 0 && d.term.Load() >= d.lastTerm.Load()
	if !isPrimary || d.cfg.RetainsTTL == nil || !d.cfg.RetainsTTL() {
		d.clockBase.Store(nil)
		return
	}
	now := d.cfg.Now().Round(0)
	base, step := now.Add(-time.Since(d.opened)), d.pendingStep(now)
	if step == 0 {
		d.clockBase.Store(&base)
		return
	}
	shards := d.currentShards()
	for _, s := range shards {
		s.mu.Lock()
	}
	d.clockBase.Store(&base)
	for _, s := range shards {
		for _, e := range s.expiry { // their order does not change
			e.expiresAt += step.Milliseconds()
			d.appendWrite(s, now.UnixMilli(), false, []string{"PEXPIREAT", e.key, strconv.FormatInt(e.expiresAt, 10)})
		}
		s.mu.Unlock()
	}
}
