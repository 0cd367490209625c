package deadletter

import (
	"context"
	"crypto/sha256"
	"fmt"

	"signalbox.internal/odb"
)

// PendingChannelID returns the channel ID for the dead letters of a channel that this cluster lacks. The next
// channel with that name adopts them.
func PendingChannelID(name string) string {
	return fmt.Sprintf("pending-%.12x", sha256.Sum256([]byte(name)))
}

// adopt moves pending dead letters to their channel, if it exists. After a failure, the next call continues.
func (s *Store) adopt(ctx context.Context) {
	for id := range s.Counts() {
		if s.names.Load().byPendingID[id] == "" {
			continue
		}
		rows, _ := s.cfg.Letters.ListDeadLetters(ctx, odb.DeadLetterQuery{Channel: id, Limit: pageSize}) //nolint:errcheck // see above
		for _, row := range rows {
			c, err := s.Claim(ctx, row.ID)
			if err != nil {
				break
			}
			if c.decryptErr == nil {
				err = c.Save(ctx) // decodeRow has replaced the ID
			}
			if c.Release(ctx); err != nil {
				break
			}
		}
	}
}
