package replica

import (
	"encoding/hex"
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

// transferFromWitness transfers leadership to a reachable voting node if this member, the leader,
// is a witness. It reports whether it attempted a transfer.
func (s *Store) transferFromWitness(inst *instance, members []raft.Server) (bool, error) {
	self := raft.ServerID(s.cfg.ID)
	var successor *raft.Server
	for i, x := range members {
		if x.ID == self && !isWitness(x) {
			return false, nil
		}
		if x.ID != self && x.Suffrage == raft.Voter && !isWitness(x) && inst.heartbeats.rank(x, self, s.cfg.Pace) == rankVoter {
			successor = &members[i]
		}
	}
	if successor == nil {
		return false, nil
	}
	return true, inst.raft.LeadershipTransferToServer(successor.ID, successor.Address).Error()
}
