package replica

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"signalbox.internal/odb"
	"signalbox.internal/odb/replica/comparison"
	"signalbox.internal/odb/sqldb"
)

// The reads that decide about administrative access. Their names are sent to other members.
const (
	readAccount  = "read account"
	listAccounts = "list accounts"
	readToken    = "read token"
	listTokens   = "list tokens"
	readLockout  = "read lockout"
	listLockouts = "list lockouts"
	readCursor   = "read cursor"
)

// credentialQuery is one of those reads.
type credentialQuery struct {
	Op    string
	Key   string // a name, or the hash of a token
	After string // of a cursor
	Limit int    // of a cursor
}

// credentials is the result of a [credentialQuery], which sets one field.
type credentials struct {
	Account  odb.Account
	Accounts []odb.Account
	Token    odb.Token
	Tokens   []odb.Token
	Lockout  odb.Lockout
	Lockouts []odb.Lockout
	Entries  []odb.CursorEntry

	Fault *fault // only in a member's response
}

func (q credentialQuery) run(ctx context.Context, db *sqldb.DB) (c credentials, err error) {
	switch q.Op {
	case readAccount:
		c.Account, err = db.Account(ctx, q.Key)
	case listAccounts:
		c.Accounts, err = db.ListAccounts(ctx)
	case readToken:
		c.Token, err = db.TokenByHash(ctx, q.Key)
	case listTokens:
		c.Tokens, err = db.ListTokens(ctx)
	case readLockout:
		c.Lockout, err = db.Lockout(ctx, q.Key)
	case listLockouts:
		c.Lockouts, err = db.ListLockouts(ctx)
	case readCursor:
		c.Entries, err = db.ReadCursor(ctx, q.Key, q.After, q.Limit)
	default:
		err = odb.Errorf(odb.Unavailable, q.Op, "", "this member's release does not support it")
	}
	return c, err
}

// subject returns the key that errors may show.
func (q credentialQuery) subject() string {
	if q.Op == readToken {
		return ""
	}
	return q.Key
}

// readOwnCredentials runs a query on this replica. Afterwards the replica knows every earlier verdict.
func (s *Store) readOwnCredentials(ctx context.Context, q credentialQuery) (credentials, error) {
	return linearizableRead(ctx, s, q.Op, q.subject(), func(db *sqldb.DB) (credentials, error) { return q.run(ctx, db) })
}

// readCredentials runs a query on this replica or, if it is outvoted, at a member of the majority. It is
// Unavailable if none of them responds.
func (s *Store) readCredentials(ctx context.Context, q credentialQuery) (credentials, error) {
	c, err := s.readOwnCredentials(ctx, q)
	if odb.KindOf(err) == odb.Unavailable {
		return c, err
	}
	v := s.verdict()
	if !v.Outvoted(s.cfg.ID) {
		return c, err
	}
	members, err := s.Members()
	slices.SortStableFunc(members, func(a, b Member) int { return compareBool(b.Leader, a.Leader) }) // it has just responded
	for _, m := range members {
		if !slices.Contains(v.Majority, m.ID) {
			continue
		}
		c, peerErr := s.requestCredentials(ctx, m.Address, q)
		if peerErr == nil {
			return c, c.Fault.err()
		}
		err = errors.Join(err, peerErr)
	}
	return credentials{}, odb.Errorf(odb.Unavailable, q.Op, q.subject(), "%w", errors.Join(errNoMajorityMember, err))
}

var errNoMajorityMember = errors.New("this node's replica differs from the majority's, and no member of the majority responds")

func (s *Store) requestCredentials(ctx context.Context, address string, q credentialQuery) (c credentials, err error) {
	ctx, cancel := context.WithTimeout(ctx, leaderWaitTicks*s.cfg.Pace)
	defer cancel()
	err = s.exchange(ctx, address, "/credentials", q, &c)
	return c, err
}

// serveCredentials runs the query of an outvoted member. It fails if another member may have a better result.
func (s *Store) serveCredentials(ctx context.Context, q credentialQuery) (credentials, error) {
	c, err := s.readOwnCredentials(ctx, q)
	if odb.KindOf(err) == odb.Unavailable {
		return c, err
	}
	if s.verdict().Outvoted(s.cfg.ID) {
		return credentials{}, fmt.Errorf("%s: %w", q.Op, comparison.ErrOutvoted)
	}
	c.Fault = encodeError(err)
	return c, nil
}
