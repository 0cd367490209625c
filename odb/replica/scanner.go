package replica

import (
	"context"
	"errors"
	"sync"
	"time"

	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/internal/lowdisk"
	"signalbox.internal/odb/internal/scan"
	"signalbox.internal/odb/replica/comparison"
)

var (
	errNoScan      = errors.New("the replica has not applied the comparison's marker, for example because it received a snapshot")
	errScanRunning = errors.New("the replica is still computing its checksums")
	errScanSpace   = errors.New("the disk is almost full")
)

// scanner computes the checksums of the state at a marker, while later entries are applied.
type scanner struct {
	mu     sync.Mutex
	latest *scanRun // nil before the first marker
}

// scanRun is the computation of the checksums at one marker.
type scanRun struct {
	marker string
	cancel context.CancelFunc
	done   chan struct{} // closed once the following are set
	sums   comparison.Checksums
	err    error
}

// startScan replaces any running scan with one of the current state, and returns once its read transaction
// is open; applyMu is held. The scan does not hold dbMu, so whatever closes the database stops it first.
func (f *fsm) startScan(marker string) {
	f.scanner.stop()
	ctx, cancel := f.stopper.context()
	run := &scanRun{marker: marker, cancel: cancel, done: make(chan struct{}), sums: comparison.Checksums{}}
	f.scanner.mu.Lock()
	f.scanner.latest = run
	f.scanner.mu.Unlock()
	started := make(chan struct{})
	pace := scanPace{folder: f.folder, resumed: time.Now()}
	hooks := scan.Hooks{Started: sync.OnceFunc(func() { close(started) }), AfterRow: func() error { return pace.yield(ctx) }}
	db := f.db
	go func() {
		defer close(run.done)
		defer cancel()
		tables, err := db.Checksums(scan.With(ctx, hooks))
		for _, t := range tables {
			run.sums[t.Table] = t.SHA256
		}
		run.err = err
		if isCorrupt(err) && !db.Damaged() {
			f.stopper.stop(err) // as after any other read; the replica is then replaced
		}
	}()
	select {
	case <-started:
	case <-run.done:
	}
}

func (s *scanner) current() *scanRun {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.latest
}

// stop cancels a running scan and waits until it has released the database.
func (s *scanner) stop() {
	if run := s.current(); run != nil {
		run.cancel()
		<-run.done
	}
}

// running reports whether a scan has a read transaction open.
func (s *scanner) running() bool {
	run := s.current()
	if run == nil {
		return false
	}
	select {
	case <-run.done:
		return false
	default:
		return true
	}
}

// await returns the checksums at a marker that has been applied, or errScanRunning if ctx ends first.
func (s *scanner) await(ctx context.Context, marker string) (comparison.Checksums, error) {
	run := s.current()
	if run == nil || run.marker != marker {
		return nil, errNoScan
	}
	select {
	case <-run.done:
	case <-ctx.Done():
		return nil, errScanRunning
	}
	if run.err != nil {
		return nil, run.err
	}
	return run.sums, nil
}

// A scan alternates between short periods of work and pauses, so that it uses about a quarter of a core
// and a write never waits long for the processor.
const (
	scanWork      = 500 * time.Microsecond
	scanPauseRate = 3                     // the length of a pause, relative to the work before it
	maxScanPause  = 10 * time.Millisecond // on a busy host, most of that time was not work
)

// scanPace slows a scan down.
type scanPace struct {
	folder      string
	resumed     time.Time // when the last pause ended
	diskChecked time.Time
}

// yield pauses if a period of work is over. It fails when the disk is nearly full, because the write-ahead
// log grows for as long as the scan lasts.
func (p *scanPace) yield(ctx context.Context) error {
	worked := time.Since(p.resumed)
	if worked < scanWork {
		return nil
	}
	if time.Since(p.diskChecked) > time.Second/4 {
		p.diskChecked = time.Now()
		if lowdisk.Of(p.folder).Critical() {
			return errScanSpace
		}
	}
	backoff.Sleep(ctx, min(scanPauseRate*worked, maxScanPause))
	p.resumed = time.Now()
	return ctx.Err()
}
