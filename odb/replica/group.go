package replica

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/raft"

	"signalbox.internal/odb"
)

// Member is one who keeps a copy of the ODB.
type Member struct {
	ID      string `json:"id"`
	Address string `json:"address"`
	Voter   bool   `json:"voter"` // its copy counts for a majority; the others only follow
	Leader  bool   `json:"leader"`
}

// Begin makes a new group of this replica alone, under an address at which others will
// find it. It does nothing to one that belongs to a group.
func (s *Store) Begin(ctx context.Context, address string) error {
	l, err := s.enter()
	if err != nil {
		return odb.Errorf(odb.Unavailable, "create replica group", s.cfg.ID, "%w", err)
	}
	err = l.raft.BootstrapCluster(raft.Configuration{Servers: []raft.Server{{ID: raft.ServerID(s.cfg.ID), Address: raft.ServerAddress(address)}}}).Error()
	s.hastenAlone(ctx, l)
	l.leave()
	if err != nil && !errors.Is(err, raft.ErrCantBootstrap) {
		return odb.Errorf(odb.Unavailable, "create replica group", s.cfg.ID, "%w", err)
	}
	_, err = s.Revision(ctx)
	return err
}

// Add takes a replica into the group, or tells the group a new address of one. It follows
// at once and becomes a voter when it is level and one is needed: 1 of up to 2 members
// votes, 3 of up to 4, and 5 of more.
func (s *Store) Add(ctx context.Context, id, address string) error {
	_, err := ask[done](ctx, s, "add to the group", id, Member{ID: id, Address: address})
	return err
}

// Remove takes a member out of the group. Its replica is of no use any more: a box that
// returns gets a new id and an empty folder.
func (s *Store) Remove(ctx context.Context, id string) error {
	_, err := ask[done](ctx, s, "remove from the group", id, Member{ID: id})
	return err
}

func (s *Store) changeGroup(ctx context.Context, l *life, r request) (outcome, error) {
	var m Member
	if err := decode(r.Args, &m); err != nil {
		return outcome{}, err
	}
	if _, err := s.verify(ctx, l); err != nil {
		return outcome{}, err
	}
	i := slices.IndexFunc(servers(l), func(x raft.Server) bool { return string(x.ID) == m.ID })
	var err error
	switch {
	case m.Address != "" && i >= 0 && string(servers(l)[i].Address) == m.Address:
	case m.Address != "":
		err = l.raft.AddNonvoter(raft.ServerID(m.ID), raft.ServerAddress(m.Address), 0, s.cfg.Pace).Error()
	case i < 0:
		return refused(odb.Errorf(odb.NotFound, r.Name, m.ID, "not a member of the replica group")), nil
	case len(servers(l)) == 1:
		return refused(odb.Errorf(odb.Conflict, r.Name, m.ID, "cannot remove the last member of the replica group")), nil
	case !s.survives(l, m.ID):
		return refused(odb.Errorf(odb.Conflict, r.Name, m.ID, "the remaining reachable members would have no quorum; start or remove the unreachable members first")), nil
	case m.ID == s.cfg.ID:
		return s.abdicate(ctx, l)
	default:
		err = l.raft.RemoveServer(raft.ServerID(m.ID), 0, s.cfg.Pace).Error()
	}
	if err != nil {
		return outcome{}, fmt.Errorf("%w: %w", errUnsure, err)
	}
	return outcome{}, nil
}

// survives reports whether those who answer are a majority without a member.
func (s *Store) survives(l *life, id string) bool {
	silent, voters, there := l.voters.silent(), 0, 0
	for _, x := range servers(l) {
		if string(x.ID) == id || x.Suffrage != raft.Voter {
			continue
		}
		voters++
		if _, lost := silent[string(x.ID)]; !lost {
			there++
		}
	}
	return voters == 0 || there > voters/2
}

// abdicate hands the group over to another leader, who then can remove this one.
func (s *Store) abdicate(ctx context.Context, l *life) (outcome, error) {
	others := s.others(l)
	if !slices.ContainsFunc(others, func(x raft.Server) bool { return x.Suffrage == raft.Voter }) {
		i := slices.IndexFunc(others, func(x raft.Server) bool { return s.level(ctx, l, x) })
		if i < 0 {
			return refused(odb.Errorf(odb.Conflict, "remove from the group", s.cfg.ID, "no other member has a complete replica yet; retry when one is reachable")), nil
		}
		if err := l.raft.AddVoter(others[i].ID, others[i].Address, 0, s.cfg.Pace).Error(); err != nil {
			return outcome{}, fmt.Errorf("%w: %w", errElsewhere, err)
		}
	}
	return outcome{}, errors.Join(errElsewhere, l.raft.LeadershipTransfer().Error())
}

// HandOver has another voter lead, if this member does; with none it does nothing.
func (s *Store) HandOver(ctx context.Context) error {
	l, err := s.enter()
	if err != nil {
		return odb.Errorf(odb.Unavailable, "transfer leadership", s.cfg.ID, "%w", err)
	}
	defer l.leave()
	if l.raft.State() != raft.Leader || !slices.ContainsFunc(s.others(l), func(x raft.Server) bool { return x.Suffrage == raft.Voter }) {
		return nil
	}
	done := make(chan error, 1)
	go func() { done <- l.raft.LeadershipTransfer().Error() }()
	select {
	case err = <-done:
	case <-ctx.Done():
		err = ctx.Err()
	}
	if err != nil {
		return odb.Errorf(odb.Unavailable, "transfer leadership", s.cfg.ID, "%w", err)
	}
	return nil
}

// Members returns the group as this replica knows it, also without a majority.
func (s *Store) Members() ([]Member, error) {
	l, err := s.enter()
	var present []raft.Server
	var leader raft.ServerID
	switch {
	case errors.Is(err, errRenewed): // it is about to take part
		s.mu.RLock()
		present = s.peers
		s.mu.RUnlock()
	case err != nil:
		return nil, odb.Errorf(odb.Unavailable, "list replica group members", "", "%w", err)
	default:
		defer l.leave()
		_, leader = l.raft.LeaderWithID()
		present = servers(l)
	}
	var all []Member
	for _, x := range present {
		all = append(all, Member{ID: string(x.ID), Address: s.addressOf(x), Voter: x.Suffrage == raft.Voter, Leader: x.ID == leader})
	}
	slices.SortFunc(all, func(a, b Member) int { return cmp.Compare(a.ID, b.ID) })
	return all, nil
}

// servers returns the members; it is a list of the caller's own.
func servers(l *life) []raft.Server {
	f := l.raft.GetConfiguration()
	if f.Error() != nil { // it was shut down
		return nil
	}
	return slices.Clone(f.Configuration().Servers)
}

func (s *Store) others(l *life) []raft.Server {
	return slices.DeleteFunc(servers(l), func(x raft.Server) bool { return string(x.ID) == s.cfg.ID })
}

func (s *Store) addressOf(x raft.Server) string {
	return cmp.Or(s.cfg.Address(string(x.ID)), string(x.Address))
}

// Alone makes a group of this replica alone, with all that it has, when too many of the
// others are gone for good. What only they had is lost. It also makes valid what this
// replica had in its log and no majority ever had. It returns the folder that has a copy of
// the replica's files as they were, but for packages.
//
// The others, those that were lost too, may be added again: they take over what this one
// has, and keep what they had in given-up.sqlite. Until then two that return together may
// be a group of their own, whose changes will be lost.
func (s *Store) Alone(ctx context.Context, address string) (saved string, err error) {
	const op = "continue as the only member"
	saved = s.cfg.Folder + "-saved-" + s.cfg.Clock().UTC().Format("20060102-150405.000")
	if err := s.renew(ctx, func(l *life) error {
		fresh, err := l.fresh()
		if err == nil && fresh {
			err = errors.New("this node was never a member of a replica group")
		}
		if err == nil {
			err = keepCopy(s.cfg.Folder, saved)
		}
		if err != nil {
			return err
		}
		return l.journal.write("continue as the only member", func() error { return l.journal.put(aloneName, []byte(address)) })
	}); err != nil {
		return "", odb.Errorf(odb.Unavailable, op, s.cfg.ID, "%w", err)
	}
	_, err = s.Revision(ctx)
	return saved, err
}

// Known returns the members of the cluster as this replica has them: the list may be old,
// and is there without a majority.
func (s *Store) Known(ctx context.Context) (all []odb.Member, err error) {
	err = s.persist(ctx, func(ctx context.Context, l *life) (err error) {
		l.machine.using.RLock()
		defer l.machine.using.RUnlock()
		all, err = l.machine.db.ListMembers(ctx)
		return err
	})
	if err != nil {
		return nil, odb.Errorf(odb.Unavailable, "list known members", "", "%w", err)
	}
	return all, nil
}
