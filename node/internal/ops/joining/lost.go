package joining

import (
	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/odb"
	"signalbox.internal/odb/syserr"
)

// checkLost fails unless a node may be replaced, given the result of a direct request to it. A
// refused connection overrides gossip, which notices a failure only after several seconds.
func checkLost(v member.View, probe error) error {
	const op = "replace node"
	switch {
	case probe == nil:
		return odb.Errorf(odb.Conflict, op, v.Name, "it is still responding; stop it first, or choose another name with --node")
	case v.State == cluster.Up && !syserr.Is(probe, syserr.ConnectionRefused):
		return odb.Errorf(odb.Conflict, op, v.Name, "it does not respond (%v), but gossip still reports it as up; if it is lost, retry in a minute", probe)
	}
	return nil
}
