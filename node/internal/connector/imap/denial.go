package imap

import (
	"cmp"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
)

// maxDenialPause replaces ping_every on a connection without health checks.
const maxDenialPause = 5 * time.Minute

// denial is a server's rejection of a channel's settings, such as a missing folder. It shows only after a
// login, so it is repeated from memory for as long as it has lasted, and at most for ping_every.
type denial struct {
	rules        odb.IMAPSource
	err          error
	since, until time.Time
}

// lastDenial returns the zero value unless the channel's last start with these settings was rejected.
func (l *link) lastDenial(channel connector.Subscription) denial {
	stored, _ := l.denials.Load(channel.ID)
	if d, _ := stored.(denial); d.rules == channel.S.IMAP {
		return d
	}
	return denial{}
}

// noteStart records the result of starting a channel's source.
func (l *link) noteStart(channel connector.Subscription, err error) {
	if err == nil || connector.StepOf(err) != connector.StepPermission {
		l.denials.Delete(channel.ID)
		return
	}
	now := time.Now()
	since := cmp.Or(l.lastDenial(channel).since, now)
	pause := min(now.Sub(since), cmp.Or(l.spec.PingEvery.Std(), maxDenialPause))
	l.denials.Store(channel.ID, denial{rules: channel.S.IMAP, err: err, since: since, until: now.Add(pause)})
}
