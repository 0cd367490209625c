package replica

import (
	"context"
	"errors"
	"net"
	"testing"

	"signalbox.internal/build/testkit"
)

func TestClosingCancelsADialToAFrozenMember(t *testing.T) {
	t.Parallel()
	mux := new(connMux)
	layer := mux.newLayer(connRaft)
	mux.dial = func(ctx context.Context, _ string) (net.Conn, error) {
		layer.closeAll()
		<-ctx.Done()
		return nil, ctx.Err()
	}
	if _, err := layer.Dial("frozen", testkit.Patience); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want the dial to be canceled before its timeout", err)
	}
}
