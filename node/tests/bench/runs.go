package bench

import (
	"context"
	"fmt"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

// runs measures what a firing costs the ODB: one alone, which is written when it is
// claimed and when it has ended, and a thousand at once.
func (b *bench) runs(ctx context.Context, d *database) error {
	lease, err := d.store.TakeLease(ctx, "scheduler", "bench", time.Hour)
	if err != nil {
		return err
	}
	at := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	claim := func(n int) (odb.RunSet, odb.RunSet) {
		claimed, ended := odb.RunSet{}, odb.RunSet{}
		for range n {
			at = at.Add(time.Second)
			r := odb.Run{
				ID: odb.NewID(), Job: "bench", Name: "bench", Planned: at, Origin: odb.BySchedule, State: odb.RunClaimed,
				Term: lease.Term, Attempt: 1, Node: "n1", Service: "orders.close", Claimed: at,
			}
			claimed.New = append(claimed.New, r)
			r.State, r.Started, r.Finished, r.Output = odb.RunDone, at, at, `{"closed":17}`
			ended.Changed = append(ended.Changed, r)
		}
		claimed.Progress = &odb.Progress{Until: at, Revision: 1}
		return claimed, ended
	}
	write := func(set odb.RunSet) (float64, error) {
		began := time.Now()
		err := d.store.WriteRuns(ctx, lease, set)
		return float64(time.Since(began).Microseconds()) / 1000, err
	}
	rounds, many := 500, 1000
	if b.short {
		rounds, many = 20, 100
	}
	measure := func(rounds, n int) (first, second float64, err error) {
		var claims, ends []float64
		for range rounds {
			claimed, ended := claim(n)
			c, err := write(claimed)
			if err != nil {
				return 0, 0, fmt.Errorf("%s: %w", d.title, err)
			}
			e, err := write(ended)
			if err != nil {
				return 0, 0, fmt.Errorf("%s: %w", d.title, err)
			}
			claims, ends = append(claims, c), append(ends, e)
		}
		return median(claims), median(ends), nil
	}
	first, second, err := measure(rounds, 1)
	if err != nil {
		return err
	}
	b.report(testkit.Measured(d.title+": claim a run, p50", first, "ms"))
	b.report(testkit.Measured(d.title+": finish a run, p50", second, "ms"))
	if first, second, err = measure(5, many); err != nil {
		return err
	}
	b.report(testkit.Measured(fmt.Sprintf("%s: claim %d runs in one write, p50", d.title, many), first, "ms").Under(200))
	b.report(testkit.Measured(fmt.Sprintf("%s: finish %d runs in one write, p50", d.title, many), second, "ms").Under(200))
	return nil
}
