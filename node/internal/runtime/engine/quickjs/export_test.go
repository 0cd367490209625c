package quickjs

import "context"

// UsesOf reads the uses in a script.
func UsesOf(code string) int { return len(usesOf(code, nil)) }

// PacePeriod is half of how long a script may keep others from beginning.
const PacePeriod = pacePeriod

// Pace is what has calls wait to begin, Stride a call as it sees it.
type (
	Pace   struct{ *pace }
	Stride = stride
)

// NewPace lets so many scripts compute at a time.
func NewPace(most int) Pace { return Pace{newPace(func() int { return most })} }

// Begin waits until a call may begin.
func (p Pace) Begin(ctx context.Context, s *Stride) error { return p.begin(ctx, s) }

// Resume says that a script goes on.
func (p Pace) Resume(s *Stride) { p.resume(s) }

// Rest says that a script waits.
func (p Pace) Rest(s *Stride) { p.rest(s) }

// Queued is the number of calls that wait for admission.
func (e *Engine) Queued() (n int) {
	e.admission.mu.Lock()
	defer e.admission.mu.Unlock()
	for _, l := range e.admission.waiting {
		n += len(l.queue)
	}
	return n
}

// ShapeRetainer returns the statement that is appended to a bundle.
func ShapeRetainer(code string) string { return shapeRetainer(code) }
