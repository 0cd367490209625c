package outcomes

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

// ReservedPrefix starts the keys that the store generates.
const ReservedPrefix = "signalbox/"

// KindCommit is the [Question.Kind] of a table's commit.
const KindCommit = "commit"

// DefaultKeep is how long the result of ctx.once is stored by default.
const DefaultKeep = 7 * 24 * time.Hour

// Forever is the expiry of a record that only a call, a decision or [Store.Prune] deletes.
const Forever = 100 * 365 * 24 * time.Hour

const (
	writePrefix    = ReservedPrefix + "write/"
	effectPrefix   = ReservedPrefix + "mail/"   // of every [Effect], because stored keys cannot change
	commitPrefix   = ReservedPrefix + "commit/" // replaces effectPrefix in the listed key of a [KindCommit]
	retainedPrefix = ReservedPrefix + "retained/"
	decidedPrefix  = ReservedPrefix + "decided/"
	maxListed      = 20  // business keys, and messages, of one record
	decidedMark    = "!" // starts the attempt in the holder of a record that an operator has decided
)

// Digest returns the form in which keys and versions contain a list of texts.
func Digest(parts ...string) string { return digest(parts...) }

func digest(parts ...string) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", parts))
	return hex.EncodeToString(sum[:12])
}

// Holder returns a unique holder for an attempt. It names the call, so that the claim alone describes an
// operation whose node has crashed.
func Holder(node string, c *service.Call) string { return holder(node, odb.NewID(), c.Service, c.CID) }

func holder(node, attempt, serviceName, cid string) string {
	const limit = 200
	text := textlimit.Prefix(node+" "+attempt+" "+serviceName, limit)
	if len(text)+len(cid) < limit {
		text += " " + cid
	}
	return strings.TrimSpace(text)
}

// messageRef identifies a message that failed with a record.
type messageRef struct {
	Identity string `json:"identity"` // the same in all attempts and resends
	CID      string `json:"cid"`
	Service  string `json:"service"`
	Source   string `json:"source,omitempty"`
	Resend   bool   `json:"resend,omitempty"`  // false if its sender retries it
	Run      string `json:"run,omitempty"`     // WORKFLOW/ID, if it is a step
	File     string `json:"file,omitempty"`    // a file's whole message ID, if Source is truncated
	Request  string `json:"request,omitempty"` // distinguishes requests that share a correlation ID
}

func (r messageRef) matches(m messageapi.Message) bool {
	if r.Request != "" && m.Request != "" && r.Request != m.Request {
		return false
	}
	return m.Service == r.Service && strings.HasPrefix(m.Source, r.Source) && (len(r.Source) == 0 || len(r.Source) > maxSource-4 || m.Source == r.Source)
}

// maxSource is the length in bytes at which a message's ID is truncated.
const maxSource = 200

// details is stored as the answer of every record, except the result of ctx.once itself.
type details struct {
	progress
	confidential
	storedResult // of a message's copy

	Encrypted []byte `json:"encrypted,omitempty"` // replaces the confidential part

	At         time.Time     `json:"at,omitzero"`
	Connection string        `json:"connection,omitempty"`
	Target     string        `json:"target,omitempty"`
	Content    string        `json:"content,omitempty"` // a digest of a message without an ID
	Origin     string        `json:"origin,omitempty"`  // with Content: the identity that the key is derived from
	Keep       time.Duration `json:"keep,omitempty"`
	Messages   []messageRef  `json:"messages,omitempty"`

	CopyOf string `json:"copy_of,omitempty"` // the key whose result a message retains

	Effect *Progress `json:"mail,omitempty"`

	LastEffect string `json:"last_mail,omitempty"` // see [Tracker.markCorrection]

	Idempotent bool `json:"idempotent,omitempty"` // see [Claim]

	RunsUntil time.Time `json:"runs_until,omitzero"` // the deadline of a tool call that has not reported its end

	// Of a device write; absent in the records of earlier releases.
	Journal  string   `json:"journal,omitempty"`
	Once     string   `json:"once,omitempty"` // the key of the incomplete operation that it is part of
	Batch    []string `json:"batch,omitempty"`
	Position int      `json:"position,omitempty"`  // in the last attempt that reached it
	Device   string   `json:"device,omitempty"`    // see [Store.deviceID]
	Address  string   `json:"address,omitempty"`   // a digest of the whole target
	Code     string   `json:"code,omitempty"`      // a digest of the service's version
	Channel  string   `json:"channel,omitempty"`   // the ID of the channel whose message settings apply
	Hidden   bool     `json:"hidden,omitempty"`    // those settings have prevented storing Text
	Held     string   `json:"held,omitempty"`      // why it was not sent
	AnyValue bool     `json:"any_value,omitempty"` // the decision does not depend on the value
	Send     bool     `json:"send,omitempty"`      // an operator has released it

	Run          int    `json:"run,omitempty"`           // the last attempt that reached it
	State        string `json:"state,omitempty"`         // a digest of what that attempt had observed
	Repeated     bool   `json:"repeated,omitempty"`      // an equal write preceded it in its attempt
	AfterUnknown bool   `json:"after_unknown,omitempty"` // a write with an unknown outcome preceded it
	Later        string `json:"later,omitempty"`         // a warning about the writes that followed it
	Confirmed    bool   `json:"confirmed,omitempty"`     // an operator has decided it for a resumed call
	Omitted      bool   `json:"omitted,omitempty"`       // an operator has decided a later write without it
	AtEnd        bool   `json:"at_end,omitempty"`        // with Held: the call ended without it
	Stable       bool   `json:"stable,omitempty"`        // with Held: its attempt made no progress, so the next has the same positions
	Doubtful     bool   `json:"doubtful,omitempty"`      // a decision about another write may have been applied to it
}

func detailsOf(o odb.Once) (d details) {
	if o.State == odb.OnceDone && !isGenerated(o.Key) || json.Unmarshal(o.Answer, &d) != nil {
		return details{}
	}
	return d
}

func isGenerated(key string) bool {
	return isWrite(key) || isEffect(key) || isClaim(key) || strings.HasPrefix(key, retainedPrefix)
}

func isEffect(key string) bool { return strings.HasPrefix(key, effectPrefix) }

// withEffectPrefix returns the stored key for the listed one of a commit, and any other key as it is.
func withEffectPrefix(listed string) string {
	if rest, isCommit := strings.CutPrefix(listed, commitPrefix); isCommit {
		return effectPrefix + rest
	}
	return listed
}

func isWrite(key string) bool { return strings.HasPrefix(key, writePrefix) }

func (d *details) encode() []byte {
	text, _ := json.Marshal(d) //nolint:errcheck // all fields can be encoded
	return text
}

func (d *details) addMessage(m messageRef) {
	if !slices.Contains(d.Messages, m) && len(d.Messages) < maxListed {
		d.Messages = append(d.Messages, m)
	}
}

func retainedKey(key, identity string) string { return retainedPrefix + digest(key) + "/" + identity }

// retain stores a message's own copy of a result.
func (s *Store) retain(key string, result []byte, m messageRef) odb.OnceChange {
	d := details{At: s.cfg.Now(), Messages: []messageRef{m}, CopyOf: key, storedResult: storedResult{Result: result}}
	return odb.OnceChange{To: odb.Once{Key: retainedKey(key, m.Identity), Holder: odb.NewID(), State: odb.OnceDone, Left: Forever, Answer: d.encode()}}
}

func deletion(o odb.Once) odb.OnceChange {
	return odb.OnceChange{To: odb.Once{Key: o.Key, Holder: o.Holder}, Holders: []string{o.Holder}}
}

// ResultWarning returns a warning if a result is an HTTP response that asks for a retry.
func ResultWarning(result []byte) string {
	text, _ := resultWarning(result)
	return text
}

func resultWarning(result []byte) (string, *base.Cause) {
	var r struct {
		Status  int
		Headers json.RawMessage
	}
	if json.Unmarshal(result, &r) != nil || r.Headers == nil {
		return "", nil
	}
	if r.Status != http.StatusRequestTimeout && r.Status != http.StatusTooManyRequests && r.Status/100 != 5 {
		return "", nil
	}
	text := fmt.Sprintf("the result is an HTTP %d response, so retries send no request; check the status inside the function, and release the key", r.Status)
	return text, base.NewCause(base.CauseRetryableResult, "status", strconv.Itoa(r.Status))
}

// describe returns a record without business keys and written values; see [Store.show]. Version is empty
// unless a call has created it, which excludes the records of single sign-on.
func (s *Store) describe(o odb.Once) outcomeapi.OnceRecord {
	d, by := detailsOf(o), append(strings.SplitN(o.Holder, " ", 4), "", "", "")
	d.extractWrites()
	r := outcomeapi.OnceRecord{
		Key: o.Key, Kind: "once", State: string(o.State), Node: by[0], Version: by[1], Service: by[2], CID: by[3],
		At: cmp.Or(d.At, o.Begun), Connection: d.Connection, Target: d.Target, Warning: cmp.Or(d.Held, d.Later), Cause: d.cause(),
	}
	switch {
	case isEffect(o.Key):
		q := s.questionOf(&d)
		r.Kind, r.Warning, r.Cause = q.Kind, q.Warning.Text, q.Warning.Cause
		if q.Kind == KindCommit {
			r.Key = commitPrefix + strings.TrimPrefix(o.Key, effectPrefix)
		}
	case d.Shared:
		r.Warning = "it ran together with another ctx.once, so only its own message skips its recorded device writes. Settling omits the remaining ones"
		r.Cause = base.NewCause(base.CauseOnceShared)
	case d.Partial:
		r.Warning, r.Cause = partialWarning, base.NewCause(base.CauseOnceInterrupted)
	case !isWrite(o.Key) && (s.isDevice(d.Connection) || r.Service == "" && s.hasDevices.Load()):
		r.Warning = "any device writes of its function were not recorded. Releasing repeats all of them; settling omits the remaining ones"
		r.Cause = base.NewCause(base.CauseWritesUnrecorded)
	}
	if isWrite(o.Key) {
		r.Kind = "write"
	}
	if o.State == odb.OnceBegun {
		r.State = "running"
	}
	if o.State == odb.OnceDone {
		r.Expires = s.cfg.Now().Add(o.Left)
		r.Warning, r.Cause = "", nil
	}
	s.mask(&r)
	return r
}
