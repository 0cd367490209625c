package replica

import (
	"context"
	"io"
	"net/http"
	"slices"
	"strconv"
	"sync"

	"github.com/hashicorp/raft"
)

// formatCheck caches the leader's last successful check that all responding members support a command format.
// The result is valid until the term or the membership changes.
type formatCheck struct {
	mu      sync.Mutex
	format  int
	term    uint64
	members []raft.Server
}

// findOutdatedMember returns the ID of a member that does not support the given command format, or
// "". A member that does not respond is ignored; such a member stops at the first unsupported
// command until it is upgraded.
func (s *Store) findOutdatedMember(ctx context.Context, inst *instance, format int) raft.ServerID {
	if format == 1 {
		return ""
	}
	inst.formatCheck.mu.Lock()
	defer inst.formatCheck.mu.Unlock()
	term, others := inst.raft.CurrentTerm(), s.otherServers(inst)
	if inst.formatCheck.format >= format && inst.formatCheck.term == term && slices.Equal(inst.formatCheck.members, others) {
		return ""
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), s.cfg.Pace/4)
	defer cancel()
	supported := make([]int, len(others))
	var work sync.WaitGroup
	for i, x := range others {
		work.Go(func() { supported[i] = s.fetchFormat(ctx, s.addressOf(x)) })
	}
	work.Wait()
	for i, x := range others {
		if supported[i] > 0 && supported[i] < format {
			return x.ID
		}
	}
	inst.formatCheck.format, inst.formatCheck.term, inst.formatCheck.members = format, term, others
	return ""
}

// fetchFormat returns the newest command format that a member supports, or 0 if it does not
// respond.
func (s *Store) fetchFormat(ctx context.Context, address string) int {
	res, err := s.callPeer(ctx, http.MethodGet, address, "/format", nil)
	if err != nil {
		return 0
	}
	defer res.Body.Close()
	text, err := io.ReadAll(io.LimitReader(res.Body, 10))
	if err != nil {
		return 0
	}
	n, _ := strconv.Atoi(string(text)) //nolint:errcheck // an invalid response counts as none
	return n
}

// handleFormat responds with the newest command format that this member supports.
func (s *Store) handleFormat(w http.ResponseWriter, _ *http.Request) {
	_, _ = io.WriteString(w, strconv.Itoa(s.cfg.format)) // the caller may have disconnected
}
