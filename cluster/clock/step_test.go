package clock_test

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/cluster/clock"
)

const twoDays = 48 * time.Hour

// site is a cluster's clocks, each controlled through the file of [clock.TestVariable].
type site struct {
	t      *testing.T
	base   time.Duration // from the virtual time to the real time
	files  []string
	clocks []*clock.Clock
}

// setting is the state of a system clock. The zero value is a correct RTC.
type setting struct {
	offset time.Duration
	grade  string
}

func newSite(t *testing.T, hosts ...setting) *site {
	s := &site{t: t, base: time.Until(clock.Built().Add(50 * twoDays))}
	for i, h := range hosts {
		file := filepath.Join(t.TempDir(), "offset")
		s.files = append(s.files, file)
		s.set(i, h)
		c := clock.Open(clock.Config{
			Hold: clock.NodeHold, Log: slog.New(slog.DiscardHandler), LookupEnv: func(string) (string, bool) { return "file:" + file, true },
		})
		s.clocks = append(s.clocks, c)
		go c.Run(t.Context())
	}
	s.run(5, func() {})
	return s
}

func (s *site) set(host int, to setting) {
	if err := os.WriteFile(s.files[host], []byte((s.base+to.offset).String()+" "+to.grade), 0o600); err != nil {
		s.t.Fatal(err)
	}
}

// run exchanges votes once per second, and calls check before each exchange.
func (s *site) run(seconds int, check func()) {
	rounds := time.NewTicker(time.Second) // in the caller's synctest bubble
	defer rounds.Stop()
	for range seconds {
		<-rounds.C
		check()
		for _, c := range s.clocks {
			var votes []clock.Vote
			for _, other := range s.clocks {
				if other != c {
					votes = append(votes, other.Vote())
				}
			}
			c.Hear(votes)
		}
	}
}

func (s *site) wantRealTime() {
	s.t.Helper()
	for i, c := range s.clocks {
		if want := time.Now().Add(s.base); !near(c.Now(), want) {
			s.t.Fatalf("host %d is off by %s", i, c.Now().Sub(want))
		}
	}
}

func TestJumpHasNoEffect(t *testing.T) {
	t.Parallel()
	ntp, lost := setting{grade: "synchronized"}, setting{grade: "lost"}
	for name, tc := range map[string]struct {
		hosts   []setting // the first one jumps
		seconds int
	}{
		"one of three":            {[]setting{{}, {}, {}}, 90},
		"one of two":              {[]setting{{}, {}}, 90},
		"all have NTP":            {[]setting{ntp, ntp, ntp}, 90},
		"the only host with NTP":  {[]setting{ntp, {}, {}}, 90},
		"one peer has an RTC":     {[]setting{lost, lost, {}}, 90},
		"briefly, without an RTC": {[]setting{lost, lost, lost}, 5},
		"briefly, a single node":  {[]setting{{}}, 5},
	} {
		t.Run(name, func(t *testing.T) {
			testkit.Bubble(t, func(t *testing.T) {
				s := newSite(t, tc.hosts...)
				for _, by := range []time.Duration{twoDays, -twoDays, 2 * time.Minute} {
					s.set(0, setting{by, tc.hosts[0].grade})
					if s.run(tc.seconds, s.wantRealTime); s.clocks[0].Problem() == "" {
						t.Errorf("a jump by %s is not reported", by)
					}
					s.set(0, tc.hosts[0])
					if s.run(30, s.wantRealTime); s.clocks[0].Problem() != "" {
						t.Errorf("after the correction: %s", s.clocks[0].Problem())
					}
				}
			})
		})
	}
}

func TestCorrectionIsFollowed(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		hosts, corrected int
		before, after    string // grades
	}{
		"a single node":                     {1, 1, "", ""},
		"both hosts":                        {2, 2, "", ""},
		"a majority":                        {3, 2, "", ""},
		"one host is set after a power cut": {3, 1, "lost", "lost"},
		"one host reaches its NTP server":   {3, 1, "", "synchronized"},
		"the NTP server was wrong":          {3, 3, "synchronized", "synchronized"},
	} {
		for _, wrong := range []time.Duration{twoDays, -twoDays} {
			t.Run(name+" "+wrong.String(), func(t *testing.T) {
				testkit.Bubble(t, func(t *testing.T) {
					h := setting{wrong, tc.before}
					s := newSite(t, []setting{h, h, h}[:tc.hosts]...)
					for i := range tc.corrected {
						s.set(i, setting{grade: tc.after})
					}
					s.run(16, func() {})
					s.run(60, s.wantRealTime)
				})
			})
		}
	}
}

func TestJumpDuringPartition(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		s := newSite(t, setting{}, setting{}, setting{})
		s.clocks = s.clocks[:1]
		s.set(0, setting{offset: twoDays})
		s.run(120, s.wantRealTime)
	})
}

func TestWrongHostDoesNotWinATie(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		s := newSite(t, setting{offset: -twoDays}, setting{}, setting{})
		s.clocks = s.clocks[:2]
		s.run(30, s.wantRealTime)
	})
}

// A node follows its RTC after a long outage, and also if it last ran with a time in the future.
func TestRestartWithAnotherTime(t *testing.T) {
	t.Parallel()
	for _, by := range []time.Duration{15 * twoDays, -twoDays} {
		testkit.Bubble(t, func(t *testing.T) {
			b, last := &box{folder: t.TempDir(), grade: clock.Running}, clock.Built().Add(5*twoDays)
			b.set(last)
			b.open(t)
			b.set(last.Add(by))
			c := b.open(t)
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
			defer cancel()
			c.Run(ctx)
			if want := last.Add(by + 5*time.Second); !near(c.Now(), want) || !c.Unchecked() {
				t.Errorf("it is %s, want %s; unchecked: %t", c.Now(), want, c.Unchecked())
			}
		})
	}
}

func TestReliableOnlyWithRunningClock(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		s := newSite(t, setting{-twoDays, "lost"}, setting{-twoDays, "lost"})
		s.set(0, setting{0, "lost"})
		s.run(30, func() {
			for i, c := range s.clocks {
				if c.Reliable() && !near(c.Now(), time.Now().Add(s.base)) {
					t.Fatalf("clock %d is reliable before it has the time", i)
				}
			}
		})
		if !s.clocks[0].Reliable() || !s.clocks[1].Reliable() {
			t.Error("setting one clock is not enough")
		}
	})
}
