package nodetest

import "time"

// HealWithin is the time limit of [Fleet.Level].
const HealWithin = healWithin

// LevelWithin is [Fleet.Level] with a given time limit.
func LevelWithin(f *Fleet, after string, limit time.Duration) time.Duration {
	f.T.Helper()
	return f.levelWithin(after, limit)
}

// RewindSubnets makes the next network try the subnet of the previous one first.
func RewindSubnets() { subnetsTried.Add(-1) }

// WatchLog returns a channel that receives a value as soon as the process has logged another line, and a
// function that returns what it has logged since that function's previous call.
func (p *Process) WatchLog() (logged <-chan struct{}, read func() string) {
	s := p.stderr
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lines = make(chan struct{}, 1)
	offset := s.b.Len()
	return s.lines, func() string {
		s.mu.Lock()
		defer s.mu.Unlock()
		added := s.b.Bytes()[offset:]
		offset += len(added)
		return string(added)
	}
}
