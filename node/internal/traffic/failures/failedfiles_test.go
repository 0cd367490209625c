package failures

import (
	"context"
	"errors"
	"testing"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/peering/peer/peertest"
)

// failedFolders has the failed file a.csv/1. Only channel-0 can be asked.
type failedFolders struct{ Sources }

func (failedFolders) IsDead(_ context.Context, channel, id string) (bool, error) {
	return id == "a.csv/1", map[string]error{"channel-1": errors.New("disabled"), "channel-2": connector.ErrStandby}[channel]
}

func TestFailedFilesAsksTheSource(t *testing.T) {
	const spec = `{"transport":"file","connection":"inbox","service":"orders"}`
	r := newRig(t, peertest.New(t, "a")[0], t.TempDir(), snapshotOf(t, `{}`, spec, spec, spec))
	r.cfg.Sender.Sources = func() Sources { return failedFolders{} }
	isFailed := r.FailedFiles(t.Context())
	for file, want := range map[[2]string]bool{
		{"channel-0", "a.csv/1"}:           true,
		{"channel-0", "a.csv/1/restart-2"}: true,
		{"channel-0", "b.csv/1"}:           false,
		{"channel-1", "b.csv/1"}:           true,
		{"channel-2", "b.csv/1"}:           true,
		{"deleted", "a.csv/1"}:             false,
	} {
		if got := isFailed(file[0], file[1]); got != want {
			t.Errorf("%v: got %t, want %t", file, got, want)
		}
	}
}
