package recovery

import "time"

const (
	// locksPerSecond exceeds the rate at which any ODB can grant one lock after another:
	// each grant and each release is a durable commit.
	locksPerSecond = 10_000
	// fenceSlack covers clocks that differ between the old cluster and this host.
	fenceSlack = time.Hour
)

// fenceMargin bounds the number of fences that were issued after a backup, by the cluster
// that created it or by one that was restored from it earlier. A margin that grows with the
// backup's age needs nothing from those clusters.
func fenceMargin(madeAt, now time.Time) int64 {
	return (max(0, now.Sub(madeAt)) + fenceSlack).Milliseconds() * (locksPerSecond / 1000)
}

// fenceFloor orders the restores of different backups: an older backup gets a larger margin,
// so a newer one that is restored after it would otherwise start lower.
func fenceFloor(now time.Time) int64 { return now.UnixMilli() * (locksPerSecond / 1000) }
