package outcomes

import (
	"context"
	"slices"
	"strings"

	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/odb"
)

// SettledWithoutResult returns up to limit operations that an operator has settled with null, and that failed messages
// of m's service retain. It returns none unless m is such a message.
func (s *Store) SettledWithoutResult(ctx context.Context, m messageapi.Message, limit int) ([]outcomeapi.OnceRecord, error) {
	var own, others []string
	err := s.scan(ctx, retainedPrefix, "", func(o odb.Once) bool {
		d := detailsOf(o)
		isOfService := slices.ContainsFunc(d.Messages, func(ref messageRef) bool { return ref.Service == m.Service })
		switch {
		case d.CopyOf == "" || !isOfService || !s.isNull(ctx, o):
		case namesMessage(d.Messages, m):
			own = append(own, d.CopyOf)
		default:
			others = append(others, d.CopyOf)
		}
		return true
	})
	if err != nil {
		return nil, err
	}
	records, err := s.settledAmong(ctx, own, limit)
	if err != nil || len(records) == 0 {
		return nil, err
	}
	others = slices.DeleteFunc(others, func(key string) bool { return slices.Contains(own, key) })
	more, err := s.settledAmong(ctx, others, limit-len(records))
	return append(records, more...), err
}

func (s *Store) isNull(ctx context.Context, o odb.Once) bool {
	result, err := s.decryptResult(ctx, o)
	return err == nil && string(result) == "null"
}

// settledAmong describes up to limit of the keys whose result an operator has supplied. Equal keys must be adjacent.
func (s *Store) settledAmong(ctx context.Context, keys []string, limit int) (records []outcomeapi.OnceRecord, _ error) {
	keys = slices.Compact(keys)
	for _, key := range keys[:min(len(keys), limit)] {
		o, err := s.get(ctx, key)
		if err != nil {
			return nil, err
		}
		if r := s.describe(o); o.State == odb.OnceDone && strings.HasPrefix(r.Version, decidedMark) {
			records = append(records, r)
		}
	}
	return records, nil
}
