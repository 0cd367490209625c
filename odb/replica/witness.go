package replica

import (
	"context"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/raft"
)

// Witness is a member of the Raft group that is not a cluster node. It is the third voter of a two-node
// cluster, so that the group still has a quorum if any one of the three fails. It stores a full replica, but
// transfers leadership to a node whenever it can.
type Witness struct {
	ID   string
	Name string // display name
	At   string // the host:port on which it listens
}

// witnessPrefix is the prefix of a witness's raft address, which distinguishes it from a node's address.
const witnessPrefix = "witness-"

// Address returns the witness's raft address. It encodes all fields, because a witness is not in
// the list of nodes.
func (w Witness) Address() string {
	return witnessPrefix + hex.EncodeToString([]byte(w.At+" "+w.Name)) + "." + w.ID
}

// WitnessAt parses the address of a witness. It returns false for a node's address.
func WitnessAt(address string) (Witness, bool) {
	rest, is := strings.CutPrefix(address, witnessPrefix)
	text, id, whole := strings.Cut(rest, ".")
	b, err := hex.DecodeString(text)
	at, name, named := strings.Cut(string(b), " ")
	if !is || !whole || err != nil || !named {
		return Witness{}, false
	}
	return Witness{ID: id, Name: name, At: at}, true
}

func isWitness(x raft.Server) bool {
	_, is := WitnessAt(string(x.Address))
	return is
}

// isWitness reports whether this member is a witness.
func (inst *instance) isWitness() bool {
	_, is := WitnessAt(inst.peers.address(string(inst.config.LocalID)))
	return is
}

// adoptNodeTime sets a leading witness's clock to the time of the node that sent r. A witness takes no
// part in the nodes' agreement on the time, so its own clock must not be used.
// A request that needs the time and does not carry it has to wait until a node leads.
func (s *Store) adoptNodeTime(r request) error {
	switch r.Name {
	case "list nodes", "add to the group", "remove from the group", "lay down vote":
		return nil
	}
	if r.Now.IsZero() {
		return fmt.Errorf("%w: the witness has not transferred leadership to a node yet", errNoLeader)
	}
	s.clock.syncTo(r.Now)
	return nil
}

// transferFromWitness transfers leadership to a node if this member, the leader, is a witness. It
// reports whether any node is a candidate, even if that node is not in sync yet.
func (s *Store) transferFromWitness(ctx context.Context, inst *instance) (bool, error) {
	if !inst.isWitness() {
		return false, nil
	}
	nodes := slices.DeleteFunc(inst.withoutOutvoted(s.otherServers(inst)), func(x raft.Server) bool {
		return inst.heartbeats.rank(x, "", s.cfg.Pace) >= rankWitness
	})
	if len(nodes) == 0 {
		return false, nil
	}
	term := inst.raft.CurrentTerm()
	err := s.transferLeadership(ctx, inst, nodes)
	if err != nil && ctx.Err() == nil && inst.warnedTerm.Swap(term) != term {
		s.log.WarnContext(ctx, "witness cannot transfer ODB Raft leadership to a node yet; retrying", "error", err)
	}
	return true, err
}
