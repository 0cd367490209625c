package main

import (
	"context"
	"slices"
)

// job is a suite that has to run.
type job struct {
	suite
	run func()
}

// schedule runs the jobs and returns when all have ended. The exclusive ones run last.
func (r *runner) schedule(ctx context.Context, jobs []*job) {
	r.share(ctx, slices.DeleteFunc(slices.Clone(jobs), func(j *job) bool { return j.exclusive }))
	for _, j := range jobs {
		if j.exclusive {
			j.run()
		}
	}
}

// share runs jobs side by side. Those with elections run one after the other, and the rest
// use the CPU time that this leaves. Both start in the given order.
func (r *runner) share(ctx context.Context, waiting []*job) {
	var running []*job
	ended := make(chan *job)
	start := func(i int) {
		j := waiting[i]
		waiting = slices.Delete(waiting, i, i+1)
		running = append(running, j)
		go func() {
			j.run()
			ended <- j
		}()
	}
	var measured <-chan bool // nil unless the CPU is being measured
	for len(waiting) > 0 || len(running) > 0 {
		if i := r.due(waiting, running); i >= 0 {
			start(i)
			continue
		}
		next := slices.IndexFunc(waiting, hasNoElections)
		mayAdd := next >= 0 && len(running) < r.most && ctx.Err() == nil
		if mayAdd && measured == nil {
			measured = r.measure(ctx)
		}
		select {
		case j := <-ended:
			running = slices.DeleteFunc(running, func(other *job) bool { return other == j })
		case spare := <-measured:
			measured = nil
			if spare && mayAdd {
				start(next)
			}
		}
	}
}

// due returns the index of a waiting job that starts however busy the machine is, or -1.
func (r *runner) due(waiting, running []*job) int {
	if i := slices.IndexFunc(waiting, hasElections); i >= 0 && !slices.ContainsFunc(running, hasElections) {
		return i
	}
	if len(running) < max(r.parallel, 1) {
		return slices.IndexFunc(waiting, hasNoElections)
	}
	return -1
}

func (r *runner) measure(ctx context.Context) <-chan bool {
	spare := make(chan bool, 1)
	go func() { spare <- r.spare(ctx) }()
	return spare
}

func hasElections(j *job) bool   { return j.elections }
func hasNoElections(j *job) bool { return !j.elections }
