package raftgroup

import (
	"context"
	"errors"
	"slices"
	"time"

	"signalbox.internal/odb/backoff"
)

// enrolledByRestore marks the member that a restore created.
const enrolledByRestore = "restore"

// history is what a replica has stored about the cluster's membership. A rescue or a restore can
// fork a cluster, and each side may then list the other's nodes as removed.
type history struct {
	Epoch    uint64          `json:"epoch"`
	EpochID  uint64          `json:"epoch_id"`
	Removed  map[string]bool `json:"removed"`  // has the ID of every node that ever joined
	Restored []string        `json:"restored"` // IDs of the nodes that were created from a backup
}

// history reads the local replica, without a quorum. The roster's list may be from an earlier epoch.
func (o *openReplica) history(ctx context.Context) (h history, err error) {
	if h.Epoch, h.EpochID, err = o.Epoch(); err != nil {
		return h, err
	}
	all, err := o.Known(ctx)
	if err != nil {
		return h, err
	}
	h.Removed = map[string]bool{}
	for _, m := range all {
		h.Removed[m.ID] = !m.Removed.IsZero()
		if m.By == enrolledByRestore {
			h.Restored = append(h.Restored, m.ID)
		}
	}
	if _, id, err := o.Epoch(); err != nil || id != h.EpochID {
		return h, errors.New("the replica restarted while its members were read")
	}
	return h, nil
}

// awaitHistory is history for a replica that may still be starting.
func (o *openReplica) awaitHistory(ctx context.Context) (history, error) {
	ctx, cancel := context.WithTimeout(ctx, handshakeTimeout)
	defer cancel()
	for {
		if h, err := o.history(ctx); err == nil || !backoff.Sleep(ctx, 100*time.Millisecond) {
			return h, err
		}
	}
}

// hasMember reports whether a node has joined and was not removed.
func (h history) hasMember(id string) bool {
	removed, known := h.Removed[id]
	return known && !removed
}

// sharesMember reports whether a node is a member in both histories, as the survivor of a rescue is.
func (h history) sharesMember(other history) bool {
	for id := range h.Removed {
		if h.hasMember(id) && other.hasMember(id) {
			return true
		}
	}
	return false
}

// supersedes reports whether h, received from the peer reporter, is a later state of own or a rescue of it.
// A rescue may lack joins. It may lack a removal only if a member reports it, because the removed
// host could be the one that was rescued.
func (h history) supersedes(own history, reporter string) bool {
	if h.Epoch < own.Epoch || h.Epoch == own.Epoch && h.EpochID != own.EpochID {
		return false
	}
	rescued := h.Epoch > own.Epoch
	mayLackJoin, mayLackRemoval := rescued && (own.Epoch == 0 || h.sharesMember(own)), rescued && own.hasMember(reporter)
	for id, removed := range own.Removed {
		if _, known := h.Removed[id]; !known && !mayLackJoin {
			return false
		}
		if removed && h.hasMember(id) && !mayLackRemoval {
			return false
		}
	}
	return !own.Removed[reporter] && slices.Equal(slices.Sorted(slices.Values(h.Restored)), slices.Sorted(slices.Values(own.Restored)))
}

// evicts reports whether the member self, whose history is own, must accept h as proof of its removal.
// A witness is in no node list, and neither is a node whose join was lost. Their absence from the group is
// conclusive only after a rescue.
func (h history) evicts(self, reporter string, witness bool, own history) bool {
	absent := witness || own.hasMember(self) && !h.hasMember(self)
	return h.supersedes(own, reporter) && (h.Removed[self] || absent && h.Epoch > own.Epoch)
}

// MayBeRescued reports whether the replica descends from a rescue, or is stopped and cannot tell.
func (g *Group) MayBeRescued() bool {
	o := g.currentReplica()
	if o == nil {
		return false
	}
	number, _, err := o.Epoch()
	return err != nil || number > 0
}
