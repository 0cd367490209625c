package shared

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

const (
	// maxLag is how long a member of the in-sync set may take to acknowledge a write.
	maxLag = time.Second
	// maxFollowers limits the in-sync set, so that its record fits in one ODB metadata entry.
	maxFollowers = 30
	// inSyncEntryCount is the number of ODB metadata entries that record which nodes are in sync. Each lease term
	// writes the next entry, wrapping around after the last.
	inSyncEntryCount = 32
	// odbTimeout limits reading or writing an in-sync record.
	odbTimeout = 3 * time.Second
)

// inSyncRecord is the in-sync set as stored in the ODB: the nodes that have every confirmed write.
//
// The record is stored in an ODB metadata entry ([odb.Mark]), which has no fence of its own,
// so the record is fenced as follows. Each lease term writes its own entry, and the record with the
// highest term is the valid one. The primary relies on a change only after it has verified that the
// lease is still in its term, and a successor reads the record after it has acquired the lease. A write
// with an unknown outcome may still be applied later, so no further write follows it in the same term.
type inSyncRecord struct {
	Term int64 `json:"term"`
	// Members are node IDs, the primary's first. If it is empty, writes wait for no follower.
	Members []string `json:"members"`
}

// inSyncEntry returns the ODB metadata entry that stores the in-sync record of a lease term.
func inSyncEntry(term int64) smallstate.Mark {
	return smallstate.RedisInSync.For(strconv.FormatInt(term%inSyncEntryCount, 10))
}

// readInSyncRecord returns the newest in-sync record whose term is at most maxTerm, or the zero record
// if there is none.
func (s *Shared) readInSyncRecord(ctx context.Context, maxTerm int64) (newest inSyncRecord, err error) {
	ctx, cancel := context.WithTimeout(ctx, odbTimeout)
	defer cancel()
	for t := maxTerm; t > max(newest.Term, maxTerm-inSyncEntryCount); t-- {
		var r inSyncRecord
		if _, err := inSyncEntry(t).Load(ctx, s.cfg.Leases, &r); err != nil {
			return inSyncRecord{}, fmt.Errorf("read the in-sync set: %w", err)
		}
		if r.Term > newest.Term && r.Term <= maxTerm {
			newest = r
		}
	}
	return newest, nil
}

// inSyncSet maintains the [inSyncRecord] during one lease term. It is not safe for concurrent use.
type inSyncSet struct {
	s         *Shared
	term      int64
	active    bool     // the record has members
	followers []string // the members other than this node, sorted
	failed    bool     // a change has failed, and may still reach the ODB
}

// startInSyncSet returns the in-sync set for a new lease term. If the previous term's [inSyncRecord] has
// members, it also stores a record for the new term. It fails if the previous record has changed since this
// node decided to acquire the lease.
func (s *Shared) startInSyncSet(ctx context.Context, term int64) (*inSyncSet, error) {
	last, err := s.readInSyncRecord(ctx, term-1)
	if err != nil {
		return nil, err
	}
	if last.Term != s.electionRecord.Term || !slices.Equal(last.Members, s.electionRecord.Members) {
		return nil, fmt.Errorf("the in-sync set changed in term %d", last.Term)
	}
	set := &inSyncSet{s: s, term: term}
	if len(last.Members) == 0 {
		return set, nil
	}
	var followers []string
	if slices.Contains(last.Members, s.id()) {
		followers = slices.DeleteFunc(slices.Clone(last.Members[1:]), func(id string) bool { // without the previous primary
			v, member := s.cfg.Nodes.View(id)
			return !member || v.Local || v.State == cluster.Down
		})
	} else {
		s.log.WarnContext(ctx, "this node takes over the embedded Redis although it was not in sync; recent writes may be lost", "in_sync", last.Members)
	}
	return set, set.write(ctx, followers)
}

// write replaces the in-sync record in the ODB with this node and followers. It ignores the
// cancellation of ctx, because an interrupted write would have an unknown outcome.
func (set *inSyncSet) write(ctx context.Context, followers []string) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), odbTimeout)
	defer cancel()
	r := inSyncRecord{Term: set.term, Members: append([]string{set.s.id()}, followers...)}
	err := inSyncEntry(set.term).Save(ctx, set.s.cfg.Leases, r)
	var current odb.Lease
	if err == nil {
		current, err = smallstate.RedisLease.Read(ctx, set.s.cfg.Leases)
	}
	if err == nil && current.Term != set.term {
		err = fmt.Errorf("the lease has passed from term %d to %d", set.term, current.Term)
	}
	if err != nil {
		set.failed = true
		return fmt.Errorf("record the in-sync set: %w", err)
	}
	set.active, set.followers = true, followers
	set.s.log.InfoContext(ctx, "in-sync set of the embedded Redis recorded", "term", set.term, "members", r.Members)
	return nil
}

// maintain updates the set until ctx ends: it adds followers that have caught up and removes followers that
// lag. If storing the [inSyncRecord] fails, the set cannot change again in this lease term. maintain then
// returns as soon as the ODB responds again, so that a new term can start. It also returns if the disk is
// full and a follower can take over.
func (set *inSyncSet) maintain(ctx context.Context) {
	data := set.s.cfg.Data
	tick := time.NewTicker(pollInterval)
	defer tick.Stop()
	candidates := set.followers // inherited members get maxLag to connect
	recent, sampled := data.Position().Number, time.Now()
	for {
		if set.failed {
			if _, err := smallstate.RedisLease.Read(ctx, set.s.cfg.Leases); err == nil {
				return
			}
		} else if err := set.adjust(ctx, candidates); err != nil {
			set.s.log.WarnContext(ctx, "the in-sync set of the embedded Redis cannot be changed in this term", "error", err)
		}
		if data.DiskFull() && set.hasSuccessor() {
			set.s.log.WarnContext(ctx, "the disk is full, so another node takes over the embedded Redis")
			return
		}
		if time.Since(sampled) > maxLag/2 {
			recent, sampled = data.Position().Number, time.Now()
		}
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		connected := slices.DeleteFunc(data.Followers(0), func(id string) bool { return !slices.Contains(set.followers, id) })
		candidates = union(connected, data.Followers(recent))
	}
}

// hasSuccessor reports whether a follower could acquire the lease now.
func (set *inSyncSet) hasSuccessor() bool {
	return !set.failed && len(set.followers) > 0 && set.s.elector.Seen().Err == nil
}

// adjust changes the in-sync set to those candidates (node IDs) that acknowledge within maxLag. Writes always
// wait for every member that is recorded in the ODB: a new member is required before its addition is stored,
// and a removed member stays required until its removal is stored.
func (set *inSyncSet) adjust(ctx context.Context, candidates []string) error {
	data := set.s.cfg.Data
	candidates = candidates[:min(len(candidates), maxFollowers)]
	data.SetRequiredNodes(union(set.followers, candidates))
	waitCtx, cancel := context.WithTimeout(ctx, set.s.maxLag)
	current := data.WaitForAcks(waitCtx, candidates)
	cancel()
	if ctx.Err() == nil && (!set.active || !slices.Equal(current, set.followers)) {
		if err := set.checkBeforeRemoval(ctx, current); err != nil {
			return err
		}
		if err := set.write(ctx, current); err != nil {
			return err
		}
	}
	data.SetRequiredNodes(set.followers)
	return nil
}

// checkBeforeRemoval fails if a follower is not among remaining, and the ODB does not respond either. This node may
// then send packets but receive none. Its record would reach the ODB, and prevent the followers from taking over.
func (set *inSyncSet) checkBeforeRemoval(ctx context.Context, remaining []string) error {
	if !slices.ContainsFunc(set.followers, func(id string) bool { return !slices.Contains(remaining, id) }) {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), odbTimeout)
	defer cancel()
	if _, err := smallstate.RedisLease.Read(ctx, set.s.cfg.Leases); err != nil {
		set.failed = true
		return fmt.Errorf("reach the ODB before removing a follower: %w", err)
	}
	return nil
}

// addCaughtUpFollowers adds the followers that have every write to the set, so that they can take
// over. The caller must already have stopped all writes to the data.
func (set *inSyncSet) addCaughtUpFollowers(ctx context.Context) {
	data := set.s.cfg.Data
	all := union(set.followers, data.Followers(data.Position().Number))
	if !set.active || set.failed || len(all) == len(set.followers) || len(all) > maxFollowers {
		return
	}
	if err := set.write(ctx, all); err != nil {
		set.s.log.WarnContext(ctx, "followers that have just caught up cannot take over the embedded Redis", "error", err)
	}
}

// id returns the ID of this node.
func (s *Shared) id() string {
	for _, v := range s.cfg.Nodes.Views() {
		if v.Local {
			return v.ID
		}
	}
	return ""
}

// union returns the sorted, distinct elements of a and b.
func union(a, b []string) []string {
	all := slices.Concat(a, b)
	slices.Sort(all)
	return slices.Compact(all)
}
