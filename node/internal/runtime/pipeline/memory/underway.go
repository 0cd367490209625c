package memory

import (
	"context"

	"signalbox.internal/odb"
)

// KeysOf returns the keys of the attempt's unconfirmed claims with these numbers.
func (a *Attempt) KeysOf(numbers []int) (keys []uint64) {
	for _, number := range numbers {
		if i := number - a.settled; i >= 0 && i < len(a.open) {
			keys = append(keys, a.open[i].key)
		}
	}
	return keys
}

// ForgetKeys removes keys between two runs. The error is [ErrBusy] if a run takes too long.
func (s *Store) ForgetKeys(ctx context.Context, service odb.Definition, keys []uint64) error {
	if count, err := s.Count(ctx, service); err != nil || count == 0 {
		return err
	}
	return s.exclusively(ctx, service, func(j *journal, w *writer) error {
		if err := s.load(ctx, j, w); err != nil {
			return err
		}
		var o operations
		for _, key := range keys {
			if j.table.find(key) != nil {
				j.table.remove(key)
				o.add(opForget, key)
			}
		}
		return j.append(ctx, w, o)
	})
}
