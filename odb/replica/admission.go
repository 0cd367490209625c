package replica

import (
	"context"
	"io"
	"math"
	"net/http"
	"path/filepath"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"signalbox.internal/odb"
	"signalbox.internal/odb/internal/lowdisk"
)

var _ odb.DiskGuard = (*Store)(nil)

const (
	// diskCopiesPerMessage is how many copies of a new message are on a disk at once: in the Raft log, in
	// the state database, and in the write-ahead log of each.
	diskCopiesPerMessage = 4
	// diskCopiesPerSnapshot is how many extra copies of the state database a member needs disk space for while
	// it installs a snapshot.
	diskCopiesPerSnapshot = 2
)

// memberSpace is what a member reports about its disk, in bytes.
type memberSpace struct {
	Available int64 // for new messages; negative if the reserve is in use
	Backlog   int64 // size of its undelivered messages
}

// groupSpace is the disk space available for new messages, from one measurement of all members.
type groupSpace struct {
	measuredAt time.Time
	available  int64
	members    int64
	limitedBy  string // ID of the member with the least space
}

// diskAdmission is the state of admission control, which rejects new messages when disk space is
// low. The publishing member decides before it proposes a command. Applying a command never depends
// on disk space, so the replicas cannot diverge.
type diskAdmission struct {
	mu       sync.Mutex
	space    groupSpace
	admitted int64 // disk bytes needed by the messages admitted since the measurement
}

// reserveFile returns the file that reserves disk space, to be released when the disk fills.
func (s *Store) reserveFile() lowdisk.Ballast {
	return lowdisk.Ballast(filepath.Join(s.cfg.Folder, "reserve"))
}

// CheckSpace returns an [odb.LowDisk] error if the group lacks the disk space for this many bytes of new
// messages. Each member may admit messages up to an equal share of the last measured space, and must then
// measure again. It implements [odb.DiskGuard].
func (s *Store) CheckSpace(ctx context.Context, bytes int64) error {
	inst, err := s.acquire()
	if err != nil {
		return nil // the write reports why the replica has stopped
	}
	defer inst.release()
	a, cost := &s.diskAdmission, diskCopiesPerMessage*bytes
	a.mu.Lock()
	defer a.mu.Unlock()
	age := time.Since(a.space.measuredAt)
	shareUsed := a.admitted > 0 && a.admitted+cost > a.space.available/a.space.members
	if age > 3*s.cfg.Pace || shareUsed || cost > a.space.available && age > s.cfg.Pace/4 {
		a.space, a.admitted = s.measureGroupSpace(ctx, inst), 0
	}
	if cost > a.space.available {
		return &odb.Error{Kind: odb.Conflict, Err: &odb.LowDisk{Where: inst.fsm.memberDisplayName(ctx, a.space.limitedBy)}}
	}
	a.admitted += cost
	return nil
}

// refreshSpace measures the members' free disk space again if messages were admitted since the last
// measurement, so that publishers need not wait for a measurement.
func (s *Store) refreshSpace(ctx context.Context, inst *instance) {
	a := &s.diskAdmission
	a.mu.Lock()
	admitted := a.admitted
	a.mu.Unlock()
	if admitted == 0 {
		return
	}
	space := s.measureGroupSpace(ctx, inst)
	a.mu.Lock()
	defer a.mu.Unlock()
	if space.measuredAt.After(a.space.measuredAt) {
		a.space, a.admitted = space, max(0, a.admitted-admitted)
	}
}

// measureGroupSpace asks all members for their disk space and returns the smallest usable amount. It skips
// members that have stopped or do not respond.
func (s *Store) measureGroupSpace(ctx context.Context, inst *instance) groupSpace {
	started, members := time.Now(), raftServers(inst)
	remote, cancel := context.WithTimeout(ctx, s.cfg.Pace/2)
	defer cancel()
	reports := make([]*memberSpace, len(members))
	var work sync.WaitGroup
	for i, x := range members {
		work.Go(func() {
			if string(x.ID) == s.cfg.ID {
				reports[i] = s.localSpace(ctx, inst)
			} else {
				reports[i] = s.fetchSpace(remote, s.addressOf(x))
			}
		})
	}
	work.Wait()
	space := smallestUsableSpace(members, reports)
	space.measuredAt = started
	return space
}

// smallestUsableSpace returns the lowest available disk space among the members. It ignores members that
// would be full even without a message backlog, provided that the others form a quorum. One full disk
// therefore does not stop publishing in the whole cluster.
func smallestUsableSpace(members []raft.Server, reports []*memberSpace) groupSpace {
	usable := groupSpace{available: math.MaxInt64, members: max(1, int64(len(members)))}
	all, voters, fullVoters := usable, 0, 0
	for i, x := range members {
		r := reports[i]
		full := r != nil && r.Available+(1+diskCopiesPerSnapshot)*r.Backlog < 0
		if x.Suffrage == raft.Voter {
			voters++
			if full {
				fullVoters++
			}
		}
		if r != nil && r.Available < all.available {
			all.available, all.limitedBy = r.Available, string(x.ID)
		}
		if r != nil && r.Available < usable.available && !full {
			usable.available, usable.limitedBy = r.Available, string(x.ID)
		}
	}
	if voters-fullVoters <= voters/2 {
		return all
	}
	return usable
}

// localSpace measures this member's disk space. It returns nil if the state database cannot be
// read.
func (s *Store) localSpace(ctx context.Context, inst *instance) *memberSpace {
	s.reserveFile().Ensure(lowdisk.Of(s.cfg.Folder))
	inst.fsm.dbMu.RLock()
	unused, backlog, err := inst.fsm.db.Usage(ctx)
	inst.fsm.dbMu.RUnlock()
	if err != nil {
		return nil
	}
	disk := lowdisk.Of(s.cfg.Folder)
	available := disk.Free + unused - disk.Reserve
	if len(raftServers(inst)) > 1 {
		available -= diskCopiesPerSnapshot * backlog
	}
	// The log cannot use the state's free pages.
	return &memberSpace{Available: min(available, disk.Free-disk.Reserve/2), Backlog: backlog}
}

// fetchSpace requests a member's disk space. It returns nil if the request fails.
func (s *Store) fetchSpace(ctx context.Context, address string) *memberSpace {
	res, err := s.callPeer(ctx, http.MethodGet, address, "/space", nil)
	if err != nil {
		return nil
	}
	defer res.Body.Close()
	var space memberSpace
	if data, err := io.ReadAll(io.LimitReader(res.Body, 1<<10)); err != nil || decode(data, &space) != nil {
		return nil
	}
	return &space
}

// handleSpace responds with this member's disk space.
func (s *Store) handleSpace(w http.ResponseWriter, r *http.Request) {
	if inst, err := s.acquire(); err == nil {
		defer inst.release()
		if space := s.localSpace(r.Context(), inst); space != nil {
			_, _ = w.Write(encode(space))
			return
		}
	}
	w.WriteHeader(http.StatusServiceUnavailable)
}

// memberDisplayName returns a member's name for messages to administrators. It falls back to the ID
// for a member that is not in the list of nodes, such as a witness.
func (f *fsm) memberDisplayName(ctx context.Context, id string) string {
	f.dbMu.RLock()
	defer f.dbMu.RUnlock()
	if nodes, err := f.db.ListMembers(ctx); err == nil {
		for _, n := range nodes {
			if n.ID == id {
				return "node " + n.Name
			}
		}
	}
	return "ODB member " + id
}
