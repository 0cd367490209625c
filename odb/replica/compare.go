package replica

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/hashicorp/raft"

	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/replica/comparison"
)

// compareRequest is the name of the request that makes the leader compare the replicas.
const compareRequest = "compare replicas"

// A comparison logs two entries, which their IDs identify: a marker at which every member computes its
// checksums, and the result. Both are the command that unlocks an account, for an account that cannot exist.
// They change no data, so a replica of any release can apply them, even after a downgrade.
const (
	markerPrefix      = "marker "
	resultPrefix      = "result "
	comparisonCommand = "unlock"
)

// comparisonArgs holds the arguments of those entries. It extends [text].
type comparisonArgs struct {
	Text   string // the account; always empty
	Result comparison.Result
	// Started is a log position that was committed before any member was asked for its checksums.
	Started uint64
}

// Limits for a member that takes part in a comparison, in ticks ([Config.Pace], 1 s by default).
const (
	// responseTicks is how long it may take to reach the marker, or to respond to a request.
	responseTicks = 10
	// scanTicks is how long it may take to compute its checksums.
	scanTicks = 2 * 60 * 60
)

// comparer implements [comparison.Replica].
type comparer struct{ store *Store }

// Verdict implements [comparison.Replica].
func (c comparer) Verdict() comparison.Verdict { return c.store.verdict() }

// Compare implements [comparison.Replica].
func (c comparer) Compare(ctx context.Context, label string) (comparison.Verdict, error) {
	if _, err := submit[done](ctx, c.store, compareRequest, "", text{label}); err != nil {
		return comparison.Verdict{}, err
	}
	err := c.store.awaitWrites(ctx, compareRequest) // the result is one of them
	return c.store.verdict(), err
}

// serveComparison logs a marker, collects every member's checksums at that position, and logs the result.
// It runs on the leader, one at a time.
func (s *Store) serveComparison(ctx context.Context, inst *instance, r request) (outcome, error) {
	var label text
	if err := decode(r.Args, &label); err != nil {
		return outcome{}, err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	running, release := inst.stopper.context()
	defer release()
	defer context.AfterFunc(running, cancel)() //nolint:contextcheck // independent of the caller's context
	select {
	case s.comparisonSlot <- struct{}{}:
		defer func() { <-s.comparisonSlot }()
	case <-ctx.Done():
		return outcome{}, ctx.Err()
	}
	id := odb.NewID() // not r.ID: a retry needs a marker of its own
	if _, err := s.propose(ctx, inst, markerPrefix+id, comparisonCommand, encode(comparisonArgs{})); err != nil {
		return outcome{}, err
	}
	afterMarker, err := s.leaderReadIndex(ctx, inst)
	if err != nil {
		return outcome{}, err
	}
	result := s.collectChecksums(ctx, inst, id, afterMarker)
	if err := ctx.Err(); err != nil {
		return outcome{}, err
	}
	result.At, result.Label = s.clock.now(), label.Text
	_, err = s.propose(ctx, inst, resultPrefix+id, comparisonCommand, encode(comparisonArgs{Result: result, Started: afterMarker.Position}))
	return outcome{}, err
}

// collectChecksums waits for all members' checksums at the marker id.
func (s *Store) collectChecksums(ctx context.Context, inst *instance, id string, afterMarker point) comparison.Result {
	ctx, cancel := context.WithTimeout(ctx, scanTicks*s.cfg.Pace)
	defer cancel()
	result := comparison.Result{Checksums: map[string]comparison.Checksums{}}
	var mu sync.Mutex
	var work sync.WaitGroup
	for _, x := range raftServers(inst) {
		work.Go(func() {
			sums, err := s.checksumsOf(ctx, inst, x, id, afterMarker)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				s.log.InfoContext(ctx, "a member did not take part in the comparison of ODB replicas", "member", x.ID, "error", err)
				result.Missing = append(result.Missing, string(x.ID))
				return
			}
			result.Checksums[string(x.ID)] = sums
		})
	}
	work.Wait()
	slices.Sort(result.Missing)
	return result
}

// checksumsOf waits for one member's checksums at the marker id.
func (s *Store) checksumsOf(ctx context.Context, inst *instance, member raft.Server, id string, afterMarker point) (comparison.Checksums, error) {
	if string(member.ID) == s.cfg.ID {
		return inst.fsm.scanner.await(ctx, id)
	}
	const attempts = 2 // the first can meet an idle connection to a member that has restarted
	for failures := 0; ; {
		sums, err := s.pollChecksums(ctx, s.addressOf(member), id, afterMarker)
		if err == nil && len(sums) > 0 {
			return sums, nil
		}
		if err == nil {
			failures = 0
			continue
		}
		failures++
		if failures == attempts || errors.Is(err, context.DeadlineExceeded) || !backoff.Sleep(ctx, s.cfg.Pace/20) {
			return nil, err
		}
	}
}

// checksumsRequest asks a member for its checksums at a marker, which precedes the position After.
type checksumsRequest struct {
	Marker string
	After  point
}

// checksumsResponse has no checksums while the member is still computing them.
type checksumsResponse struct{ Checksums comparison.Checksums }

// pollChecksums asks the member at address for its checksums once.
func (s *Store) pollChecksums(ctx context.Context, address, id string, afterMarker point) (comparison.Checksums, error) {
	ctx, cancel := context.WithTimeout(ctx, responseTicks*s.cfg.Pace)
	defer cancel()
	var response checksumsResponse
	err := s.exchange(ctx, address, "/checksums", checksumsRequest{id, afterMarker}, &response)
	return response.Checksums, err
}

// serveChecksums responds to [Store.pollChecksums]. It waits one tick for a scan to finish.
func (s *Store) serveChecksums(ctx context.Context, q checksumsRequest) (checksumsResponse, error) {
	inst, err := s.acquire()
	if err != nil {
		return checksumsResponse{}, err
	}
	defer inst.release()
	if err := inst.fsm.catchUp(ctx, q.After); err != nil {
		return checksumsResponse{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, s.cfg.Pace)
	defer cancel()
	sums, err := inst.fsm.scanner.await(ctx, q.Marker)
	if errors.Is(err, errScanRunning) {
		err = nil
	}
	return checksumsResponse{sums}, err
}
