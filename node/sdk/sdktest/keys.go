package sdktest

import (
	"sync/atomic"

	"signalbox.internal/node/trace"
)

// keyRecorder is a [trace.Sink] that retains the business keys of the latest call.
type keyRecorder struct {
	latest atomic.Pointer[[]trace.Key]
}

// Take implements [trace.Sink].
func (r *keyRecorder) Take(e *trace.Exchange) {
	keys, _ := e.MessageKeys()
	r.latest.Store(&keys)
}

// Keys returns the values of each business key that the latest call tracked, as text and without duplicates.
func (k *Kit) Keys() map[string][]string {
	values := map[string][]string{}
	if keys := k.keys.latest.Load(); keys != nil {
		for _, key := range *keys {
			values[key.Name] = append(values[key.Name], key.Value)
		}
	}
	return values
}
