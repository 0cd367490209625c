package outcomes

import (
	"context"
	"strings"

	"signalbox.internal/node/internal/platform/redact"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/odb"
)

// mask hides the secrets in r. A masked key ends with the version, so that it still names one record.
func (s *Store) mask(r *outcomeapi.OnceRecord) {
	mask := s.cfg.Secrets.Mask
	if key := mask(r.Key); key != r.Key {
		r.Key = key + "@" + strings.TrimPrefix(r.Version, decidedMark)
	}
	r.Target, r.Warning = mask(r.Target), mask(r.Warning)
}

// storedKey returns the key of the record that is listed as listed, or else listed itself.
func (s *Store) storedKey(ctx context.Context, listed string) (key string, err error) {
	key = withEffectPrefix(listed)
	if prefix, _, masked := strings.Cut(key, redact.Hidden); masked {
		err = s.scan(ctx, prefix, "", func(o odb.Once) bool {
			isFound := s.describe(o).Key == listed
			if isFound {
				key = o.Key
			}
			return !isFound
		})
	}
	return key, err
}

// storedCursor returns the key after which a page starts. If a masked record has changed since it was
// listed, the page repeats records instead of skipping any.
func (s *Store) storedCursor(ctx context.Context, after string) (string, error) {
	key, err := s.storedKey(ctx, after)
	if prefix, rest, _ := strings.Cut(key, redact.Hidden); strings.Contains(rest, "@") {
		key = prefix
	}
	return key, err
}
