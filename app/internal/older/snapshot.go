package older

import (
	"context"
	"slices"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
	"signalbox.internal/odb/protocol"
)

// snapshot reads the definitions of a revision; 0 is the latest.
func (t Transport) snapshot(ctx context.Context, revision int64) (*odb.Snapshot, error) {
	state, err := t.Client.State(ctx, revision)
	if err != nil {
		return nil, err
	}
	return snapshotOf(state), nil
}

// snapshotOf restores the stored form of definitions, in which bindings have their values. One that
// this release cannot read has no decoded spec, so exporting or merging it is an error.
func snapshotOf(state api.State) *odb.Snapshot {
	for _, p := range Protocols() {
		protocol.Declare(p)
	}
	isOther := func(d odb.Definition) bool { return d.Kind != odb.KindVariable }
	variables, _ := odb.NewSnapshot(0, slices.DeleteFunc(slices.Clone(state.Definitions), isOther)) //nolint:errcheck // see above
	for i, d := range state.Definitions {
		if d.Resolved == nil {
			continue
		}
		if spec, err := odb.Resolve(d.Kind, d.Spec, variables.Variable); err == nil {
			state.Definitions[i].Spec, _ = odb.Encode(spec) //nolint:errcheck // a stored spec has no plaintext secret
		}
	}
	snap, _ := odb.NewSnapshot(state.Revision, state.Definitions) //nolint:errcheck // see above
	return snap
}
