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

// Verifier is a [Link] that can check how its remote system handles values and transactions.
type Verifier interface {
	// Verify passes the result of each check to report. It leaves no data behind.
	Verify(ctx context.Context, report func(check string, err error))
}
