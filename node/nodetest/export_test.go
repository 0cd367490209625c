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
