package member

import (
	"context"
	"fmt"

	"signalbox.internal/odb"
)

// Enrol makes a node a member when the cluster has none yet: it is the first. One that a
// cluster does not know has to join it; a removed one gets [ErrRemoved].
func Enrol(ctx context.Context, store odb.Members, self odb.Member) error {
	all, err := store.ListMembers(ctx)
	if err != nil {
		return err
	}
	founded := false
	for _, m := range all {
		switch {
		case m.ID == self.ID && m.Removed.IsZero():
			return nil
		case m.ID == self.ID:
			return ErrRemoved
		}
		founded = founded || m.Removed.IsZero()
	}
	if founded {
		return fmt.Errorf("the node %s (%s) is not a member of the cluster that owns the ODB; join it with a token from: signalbox token create", self.Name, self.ID)
	}
	return store.EnrolMember(ctx, self)
}
