package scheduler

import "signalbox.internal/odb"

// verdict says what becomes of a firing now.
type verdict int

const (
	begin verdict = iota
	wait          // until there is room for it
	skip          // for good
	oust          // it waits, and those before it have to end
)

// scene is what a firing meets.
type scene struct {
	overlap string // the job's policy
	most    int    // how many of the job may run under the policy "allow"
	running int    // runs of the job that nodes have, or that will be tried again
	waiting int    // runs of the job that have not begun
	full    bool   // as many of the job's group run as may
	wanted  bool   // somebody asked for it, or it is made up for: it is not left out
}

// room reports whether one more of the job may run.
func (s scene) room() bool {
	if s.overlap == "allow" {
		return s.running < s.most
	}
	return s.running == 0
}

// decide says what becomes of a firing, and of one that is left out, why.
func decide(s scene) (verdict, string) {
	free := s.room() && s.waiting == 0
	switch {
	case free && !s.full:
		return begin, ""
	case free || s.wanted:
		return wait, ""
	}
	switch s.overlap {
	case "cancel":
		return oust, ""
	case "queue", "allow":
		return wait, ""
	case "queue_one":
		if s.waiting == 0 {
			return wait, ""
		}
		return skip, "an earlier run was still queued"
	default:
		if s.running == 0 {
			return skip, "an earlier run was still queued"
		}
		return skip, "the previous run was still in progress"
	}
}

// counts reports how an outcome changes the number of failures in a row.
func counts(state odb.RunState, failures int) int {
	switch state {
	case odb.RunDone:
		return 0
	case odb.RunFailed, odb.RunTimedOut:
		return failures + 1
	default:
		return failures
	}
}
