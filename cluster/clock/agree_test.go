package clock_test

import (
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/cluster/clock"
)

// Those who know the time best decide, and of them most.
func TestAgrees(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	today := clock.Built().Add(100 * day)
	vote := func(off time.Duration, grade clock.Grade) clock.Vote {
		return clock.Vote{Time: today.Add(off), Grade: grade}
	}
	for name, tc := range map[string]struct {
		own    clock.Vote
		others []clock.Vote
		want   time.Duration // from today
	}{
		"alone":                                 {vote(0, clock.Running), nil, 0},
		"all have the same":                     {vote(0, clock.Running), []clock.Vote{vote(time.Second, clock.Running), vote(-time.Second, clock.Running)}, 0},
		"lost, one is right":                    {vote(-3*day, clock.Lost), []clock.Vote{vote(-2*day, clock.Lost), vote(0, clock.Running)}, 0},
		"right, two are lost":                   {vote(0, clock.Running), []clock.Vote{vote(-2*day, clock.Lost), vote(-3*day, clock.Lost)}, 0},
		"lost, one is right, one in 2090":       {vote(-3*day, clock.Lost), []clock.Vote{vote(0, clock.Running), vote(64*365*day, clock.Running)}, 0},
		"lost, one is right, one years ahead":   {vote(-3*day, clock.Lost), []clock.Vote{vote(0, clock.Running), vote(9*365*day, clock.Running)}, 0},
		"right, one years ahead":                {vote(0, clock.Running), []clock.Vote{vote(9*365*day, clock.Running)}, 0},
		"years ahead, two are right":            {vote(9*365*day, clock.Running), []clock.Vote{vote(0, clock.Running), vote(0, clock.Running)}, 0},
		"behind, two are right":                 {vote(-50*day, clock.Running), []clock.Vote{vote(0, clock.Running), vote(0, clock.Running)}, 0},
		"two agree on the wrong time, one NTP":  {vote(-50*day, clock.Running), []clock.Vote{vote(-50*day, clock.Running), vote(0, clock.Synchronized)}, 0},
		"NTP, two agree on the wrong time":      {vote(0, clock.Synchronized), []clock.Vote{vote(-50*day, clock.Running), vote(-50*day, clock.Running)}, 0},
		"all are lost: the latest":              {vote(-3*day, clock.Lost), []clock.Vote{vote(-2*day, clock.Lost), vote(0, clock.Lost)}, 0},
		"all are lost, one remembers nonsense":  {vote(-3*day, clock.Lost), []clock.Vote{vote(0, clock.Lost), vote(9*365*day, clock.Lost)}, 0},
		"an older program wakes up in 1970":     {vote(0, clock.Running), []clock.Vote{{Time: wakeUp, Grade: clock.Running}, {Time: wakeUp, Grade: clock.Running}}, 0},
		"off by less than anybody would notice": {vote(0, clock.Running), []clock.Vote{vote(25*time.Second, clock.Running), vote(25*time.Second, clock.Running)}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			testkit.Bubble(t, func(t *testing.T) {
				b := &box{folder: t.TempDir(), grade: clock.Running}
				b.set(tc.own.Time)
				if tc.own.Grade == clock.Lost { // it remembers that time
					b.open(t)
					b.set(wakeUp)
				}
				b.grade = max(tc.own.Grade, clock.Running)
				c := b.open(t)
				if was, grade := c.Alone(); grade != tc.own.Grade || was.Sub(tc.own.Time).Abs() > time.Minute {
					t.Fatalf("the box begins at %s with the grade %d", was, grade)
				}
				c.Hear(tc.others[:min(1, len(tc.others))]) // not all answer at once
				if off := c.Now().Sub(tc.own.Time).Abs(); off > time.Minute {
					t.Errorf("it believes the first to answer, and leaps by %s", off)
				}
				for range 2 {
					c.Hear(tc.others)
				}
				if off := c.Now().Sub(today.Add(tc.want)); off.Abs() > 20*time.Second {
					t.Errorf("it is off by %s", off)
				}
			})
		})
	}
}

// A box that is alone takes the time of its database server.
func TestAsksServer(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		b := &box{folder: t.TempDir(), grade: clock.Running}
		b.set(wakeUp)
		c := b.open(t)
		right, known := clock.Built().Add(40*24*time.Hour), false
		c.Ask(func() (time.Time, bool) { return right, known })
		for _, known = range []bool{false, true} {
			c.Hear(nil)
			c.Hear(nil)
			if near(c.Now(), right) != known {
				t.Errorf("when the server's time is known (%t) it is %s, want %s", known, c.Now(), right)
			}
		}
	})
}
