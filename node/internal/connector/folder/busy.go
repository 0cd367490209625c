package folder

import (
	"sync"

	"signalbox.internal/odb/hostfs"
)

// maxBusy limits the entries that files which were never released can leave in [busyFiles].
const maxBusy = 10_000

// busyFiles waits for files that another program has open on Windows. It waits only once for each
// operation and file, so that a file that stays open does not delay every poll of a channel.
type busyFiles struct {
	mu       sync.Mutex
	timedOut map[fileOperation]bool
}

type fileOperation struct{ verb, name string }

func (b *busyFiles) retry(verb, name string, op func() error) error {
	key := fileOperation{verb, name}
	b.mu.Lock()
	timedOut := b.timedOut[key]
	b.mu.Unlock()
	var err error
	if timedOut {
		err = op()
	} else {
		err = hostfs.Retry(op)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case !hostfs.IsBusy(err):
		delete(b.timedOut, key)
	case b.timedOut == nil || len(b.timedOut) >= maxBusy:
		b.timedOut = map[fileOperation]bool{key: true}
	default:
		b.timedOut[key] = true
	}
	return err
}
