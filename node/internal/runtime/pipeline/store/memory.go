package store

// Memory has the keys that the step changed remembers between runs. Digests are 16 bytes for each record: those of its
// key and of its values.
type Memory interface {
	Compare(Comparison) (Compared, error)
	StoreClaims() error
	Remember(Remembered) error
	// Forget lets the next record of each key pass.
	Forget(digests []byte) error
	// ForgetAbsent forgets the keys that the input lacks.
	ForgetAbsent() error
	// NoteRows notes which key writes each of the first written rows. It returns the indexes of the rows that another
	// key has written.
	NoteRows(digests []byte, written int) ([]int, error)
	// Sending precedes each write of records with these claims. For a single one, it returns the ID of its key.
	Sending(claims []int) (string, error)
	// ForgetQueued makes the integration of a queue forget the key with that ID.
	ForgetQueued(key string) error
}

// Comparison asks which records have changed.
type Comparison struct {
	Digests     []byte
	Fields      string // describes what the digests cover; empty if there are no compared fields
	ForgetAfter string
	Postpone    bool // StoreClaims follows
	// After [Compared.Former]: those indexes, and their digests for each of the former fields.
	FormerOf []int
	Former   [][]byte
}

// Compared has indexes of digests. Each record that passes gets the attempt's next claim.
type Compared struct {
	Passed []int
	Again  []int // the passed ones with the values that their key had when it last passed
	Full   []int // new keys beyond the limit
	// Unconfirmed are the passed ones that are unchanged. The targets in Withheld must not receive them.
	Unconfirmed []int
	Withheld    []string
	// If Former is set, nothing was compared. The keys of these records have digests of one of FormerFields.
	Former       []int
	FormerFields []string
}

// Remembered reports the outcomes of claims.
type Remembered struct {
	Undelivered []int // of records that a target lacks
	Resumed     []int // of records that an earlier attempt has delivered, at least in part
	Confirm     bool  // all other claims so far were delivered
	End         bool  // stores that, and lets other runs continue
	Mirrored    bool  // the mirrored tables equal the input
}
