package scheduler

import (
	"cmp"
	"time"

	"signalbox.internal/odb"
)

// A transaction locks the lease's row, so the renewal waits for it. Its size, in rows, follows
// the measured speed of the ODB.
const (
	batchTime  = 500 * time.Millisecond // a small part of the time within which the lease must be renewed
	maxLatency = time.Second            // the most that the latency of a commit adds to batchTime
	firstBatch = 50
	leastBatch = 10
	mostBatch  = 500
)

// batchSize is the size of the next batch.
type batchSize struct {
	rows    int           // 0 means firstBatch
	latency time.Duration // of the last minimal batch: fewer rows would not have been faster
}

func (b *batchSize) next() int { return cmp.Or(b.rows, firstBatch) }

// observe adjusts the size to the time that a batch took.
func (b *batchSize) observe(rows int, took time.Duration) {
	if rows <= leastBatch+1 { // a job's counters can exceed the size by one row
		b.latency = min(took, maxLatency)
	}
	budget := batchTime + b.latency
	fitting := int(min(mostBatch, int64(rows)*int64(budget)/int64(max(1, took))))
	if took > budget {
		b.rows = max(leastBatch, min(b.next(), fitting))
	} else {
		b.rows = max(b.next(), fitting)
	}
}

// take removes about size rows from the draft. A job's counters go into the same transaction
// as its first run, so that the ledger has no run that they do not count.
func (d *draft) take(size int) (lines []*line, set odb.RunSet) {
	for len(d.lines) > 0 && rowsOf(set) < size {
		x := d.lines[0]
		lines, d.lines = append(lines, x), d.lines[1:]
		delete(d.byID, x.row.ID)
		if x.new {
			set.New = append(set.New, x.row)
		} else {
			set.Changed = append(set.Changed, x.row)
		}
		if j := d.states[x.row.Job]; j != nil {
			set.States = append(set.States, d.takeState(j))
		}
	}
	for _, j := range d.states {
		if rowsOf(set) >= size {
			break
		}
		set.States = append(set.States, d.takeState(j))
	}
	return lines, set
}

func (d *draft) takeState(j *job) odb.JobState {
	delete(d.states, j.id)
	s := j.state
	if j.pausing {
		s.Since, j.pausing = time.Time{}, false
	}
	return s
}

func rowsOf(set odb.RunSet) int { return len(set.New) + len(set.Changed) + len(set.States) }
