package replica

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"sync"

	"github.com/hashicorp/raft"
)

// elders knows whether a leader may write its commands: not while a voter that answers
// would not know them. In a rolling upgrade the older program leads, so its majority stays.
type elders struct {
	mu   sync.Mutex
	term uint64 // in which none was found
}

// mayLead hands the lead over when an older program votes. Who does not answer does not
// count: it stops at the first newer command, until it is updated.
func (s *Store) mayLead(ctx context.Context, l *life) error {
	if s.cfg.format == 1 { // nobody is older
		return nil
	}
	l.elders.mu.Lock()
	defer l.elders.mu.Unlock()
	term := l.raft.CurrentTerm()
	if l.elders.term == term {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, s.cfg.Pace/4)
	defer cancel()
	var asked []raft.Server
	for _, x := range s.others(l) {
		if x.Suffrage == raft.Voter {
			asked = append(asked, x)
		}
	}
	found := make([]int, len(asked))
	var work sync.WaitGroup
	for i, x := range asked {
		work.Go(func() { found[i] = s.formatOf(ctx, s.addressOf(x)) })
	}
	work.Wait()
	for i, x := range asked {
		if found[i] > 0 && found[i] < s.cfg.format {
			return fmt.Errorf("%w: %s runs an older version and remains the leader until it is upgraded (%w)", errElsewhere, x.ID,
				l.raft.LeadershipTransferToServer(x.ID, x.Address).Error())
		}
	}
	l.elders.term = term
	return nil
}

// formatOf asks a member for the newest commands that it knows; 0 when it does not answer.
func (s *Store) formatOf(ctx context.Context, address string) int {
	res, err := s.call(ctx, http.MethodGet, address, "/format", nil)
	if err != nil {
		return 0
	}
	defer res.Body.Close()
	text, err := io.ReadAll(io.LimitReader(res.Body, 10))
	if err != nil {
		return 0
	}
	n, _ := strconv.Atoi(string(text)) //nolint:errcheck // what is no number is no answer
	return n
}

func (s *Store) answerFormat(w http.ResponseWriter, _ *http.Request) {
	_, _ = io.WriteString(w, strconv.Itoa(s.cfg.format)) // who asked may have gone
}
