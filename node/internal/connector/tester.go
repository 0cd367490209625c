package connector

import (
	"context"

	"signalbox.internal/odb"
)

// Tester is a [Connector] whose connections are not tested by Open, Ping and Close, usually
// because those have side effects.
type Tester interface {
	// Test checks a spec that may not be saved, and changes nothing on the node or the remote
	// system. note tells the user what it did not verify.
	Test(ctx context.Context, spec *odb.OutgoingSpec, h Host) (note string, err error)
}
