package messagelog

import (
	"context"
	"sync"
	"testing"
	"time"

	"signalbox.internal/node/internal/peering/peer/peertest"
)

// pausingCipher calls pause before it encrypts.
type pausingCipher struct {
	Cipher
	pause func()
}

func (c pausingCipher) Seal(plain, associatedData []byte) (string, error) {
	c.pause()
	return c.Cipher.Seal(plain, associatedData)
}

func TestQueryWaitsForAWriteInProgress(t *testing.T) {
	t.Parallel()
	r := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, `{}`))
	writing, resume := make(chan struct{}), make(chan struct{})
	defer close(resume)
	r.runOnWriter(t.Context(), func() error {
		r.cfg.Cipher = pausingCipher{r.cfg.Cipher, sync.OnceFunc(func() { close(writing); <-resume })}
		return nil
	})
	r.exchange("failed", fail)
	<-writing
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	if r.awaitFlush(ctx); ctx.Err() == nil {
		t.Error("the query proceeded while its message was neither queued nor stored")
	}
}
