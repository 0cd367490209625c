package deadletter

import (
	"context"
	"maps"
	"strings"
)

// CountByOwner counts the dead letters of each channel ID and [RecordOwner] in the ODB.
func (s *Store) CountByOwner(ctx context.Context) (map[string]int64, error) {
	counts, err := s.cfg.Letters.CountDeadLetters(ctx)
	maps.DeleteFunc(counts, func(id string, _ int64) bool { return strings.HasSuffix(id, partChannelSuffix) })
	return counts, err
}

// EachMessage visits the dead letters of one channel after another, until visit returns false. It does not
// read rejected records.
func (s *Store) EachMessage(ctx context.Context, visit func(Letter) bool) error {
	counts, err := s.CountByOwner(ctx)
	proceed := true
	for owner := range counts {
		if err != nil || !proceed {
			break
		}
		if !IsRecordOwner(owner) {
			err = s.Each(ctx, Query{Owner: owner}, func(l Letter) bool {
				proceed = visit(l)
				return proceed
			})
		}
	}
	return err
}
