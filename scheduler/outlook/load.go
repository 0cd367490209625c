package outlook

import (
	"context"
	"slices"
	"time"
)

// Hour is one hour of the workload forecast: the number of scheduled job executions, and the jobs with the most
// executions.
type Hour struct {
	At    time.Time // start of the hour
	Calls int
	Most  []*Job // the busiest jobs, at most ten, in descending order
}

// maxBusiest is how many of the busiest jobs an [Hour] lists.
const maxBusiest = 10

// Load forecasts the workload: the number of upcoming job calls per hour for the given number of hours,
// starting with the current hour. Hours without calls are omitted. Calls are counted, not enumerated, so
// a job that runs every second costs little more than any other job. Load returns an error if ctx is
// canceled.
func (o *Outlook) Load(ctx context.Context, states States, now time.Time, hours int) ([]Hour, error) {
	first := now.Truncate(time.Hour)
	all := make([]Hour, hours)
	counts := make([][]int, hours) // call counts, parallel to each hour's list of busiest jobs
	for i := range all {
		all[i].At = first.Add(time.Duration(i) * time.Hour)
	}
	for _, j := range o.jobs {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		c, ok := j.upcomingCalls(states, now, now)
		for ok {
			hour := int(c.at.Sub(first) / time.Hour)
			if hour >= hours {
				break
			}
			end := first.Add(time.Duration(hour+1) * time.Hour)
			calls, next, more := j.table.CountFrom(c.at, end)
			if c.remaining >= 0 {
				calls = min(calls, c.remaining+1)
				more = more && calls <= c.remaining
				c.remaining -= calls
			}
			all[hour].Calls += calls
			counts[hour] = insertBusiest(&all[hour], counts[hour], j, calls)
			c.at, ok = next, more
		}
	}
	return slices.DeleteFunc(all, func(h Hour) bool { return h.Calls == 0 }), nil
}

// insertBusiest inserts j into h.Most, the hour's list of busiest jobs, if j has enough calls to
// rank in it. counts holds the call count of each listed job; the updated counts are returned.
func insertBusiest(h *Hour, counts []int, j *Job, calls int) []int {
	i := len(counts)
	for i > 0 && counts[i-1] < calls {
		i--
	}
	if i == maxBusiest {
		return counts
	}
	if len(counts) == maxBusiest {
		counts, h.Most = counts[:maxBusiest-1], h.Most[:maxBusiest-1]
	}
	h.Most = slices.Insert(h.Most, i, j)
	return slices.Insert(counts, i, calls)
}
