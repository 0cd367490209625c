package engine

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"strconv"
	"sync"
	"time"

	"signalbox.internal/node/library"
	"signalbox.internal/node/service"
)

// Isolator is a module whose code reaches nothing but the host of its calls.
type Isolator interface {
	// Isolate returns a private instance, which the caller closes. It shares no state with the module,
	// logs nothing, runs parallel calls in order, and requires a [Repeatable] in the context of each call.
	Isolate() IsolatedModule
}

// IsolatedModule is the result of [Isolator.Isolate].
type IsolatedModule interface {
	service.Module
	// Reset discards what earlier calls have left in the package's variables.
	Reset()
}

// Repeatable supplies the time and the random values of isolated code. Two with the same time and
// seed supply the same values. It is safe for concurrent use.
type Repeatable struct {
	now  time.Time
	seed string

	mu    sync.Mutex
	draws map[sequence]int
}

// sequence separates random values, so that one more use does not shift those of other operations and services.
type sequence struct{ service, op string }

// NewRepeatable returns a Repeatable whose clock stands still.
func NewRepeatable(now time.Time, seed string) *Repeatable {
	return &Repeatable{now: now, seed: seed, draws: map[sequence]int{}}
}

type repeatableKey struct{}

// WithRepeatable returns a context for calls of isolated code.
func WithRepeatable(ctx context.Context, r *Repeatable) context.Context {
	return context.WithValue(ctx, repeatableKey{}, r)
}

// RepeatableOf returns the Repeatable of a context, or nil.
func RepeatableOf(ctx context.Context) *Repeatable {
	r, _ := ctx.Value(repeatableKey{}).(*Repeatable)
	return r
}

// SameDraws reports whether both have supplied the same number of values of each kind to services.
func (r *Repeatable) SameDraws(other *Repeatable) bool {
	return maps.Equal(r.drawsOfServices(), other.drawsOfServices())
}

func (r *Repeatable) drawsOfServices() map[sequence]int {
	r.mu.Lock()
	defer r.mu.Unlock()
	draws := maps.Clone(r.draws)
	maps.DeleteFunc(draws, func(s sequence, _ int) bool { return s.service == "" })
	return draws
}

// Run runs a host operation of the named service, which is empty for top-level code. It passes the
// operation to host, and replaces the parts of the result that depend on the time or on chance.
func (r *Repeatable) Run(ctx context.Context, name, op string, args []byte, host func(op string, args []byte) ([]byte, error)) ([]byte, error) {
	const remainingMS = "30000"
	switch op {
	case "call.now":
		return strconv.AppendInt(nil, r.now.UnixMilli(), 10), nil
	case "call.random":
		return json.Marshal(float64(binary.BigEndian.Uint64(r.draw(name, op, 8))>>11) / (1 << 53))
	}
	result, err := host(op, args) // it validates the arguments
	if err != nil {
		return nil, err
	}
	switch op {
	case "remaining":
		return []byte(remainingMS), nil
	case "date.now":
		return r.atFixedTime(ctx, op, args)
	case "hl7.ack":
		return r.ack(ctx, name, args)
	case "random.bytes":
		return r.randomBytes(name, args)
	case "random.uuid":
		return r.uuid(name, args)
	}
	return result, nil
}

func (r *Repeatable) draw(name, op string, length int) []byte {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := sequence{name, op}
	r.draws[s]++
	data := make([]byte, length)
	_, _ = rand.NewChaCha8(sha256.Sum256(fmt.Append(nil, r.seed, s, r.draws[s]))).Read(data) // it cannot fail
	return data
}

func (r *Repeatable) atFixedTime(ctx context.Context, op string, args []byte) ([]byte, error) {
	return Library(library.OpsAt(func() time.Time { return r.now })).run(ctx, op, args)
}

// ack replaces the control ID of an acknowledgement.
func (r *Repeatable) ack(ctx context.Context, name string, args []byte) ([]byte, error) {
	result, err := r.atFixedTime(ctx, "hl7.ack", args)
	if err != nil {
		return nil, err
	}
	var ack struct {
		Segments []struct {
			MSH struct {
				ControlID string `json:"10"`
			}
		}
	}
	if err := json.Unmarshal(result, &ack); err != nil || len(ack.Segments) == 0 {
		return result, err
	}
	id := ack.Segments[0].MSH.ControlID
	return bytes.Replace(result, []byte(id), hex.AppendEncode(nil, r.draw(name, "hl7.ack", len(id)/2)), 1), nil
}

func (r *Repeatable) randomBytes(name string, args []byte) ([]byte, error) {
	var in struct {
		Length int
		As     string
	}
	if err := json.Unmarshal(args, &in); err != nil {
		return nil, err
	}
	data := r.draw(name, "random.bytes", in.Length)
	switch in.As {
	case "hex":
		return json.Marshal(hex.EncodeToString(data))
	case "base64url":
		return json.Marshal(base64.RawURLEncoding.EncodeToString(data))
	}
	return json.Marshal(data)
}

func (r *Repeatable) uuid(name string, args []byte) ([]byte, error) {
	in := struct{ Version byte }{Version: 4}
	if err := json.Unmarshal(args, &in); err != nil {
		return nil, err
	}
	id := r.draw(name, "random.uuid", 16)
	if in.Version == 7 {
		copy(id, binary.BigEndian.AppendUint64(nil, uint64(r.now.UnixMilli()))[2:])
	}
	id[6], id[8] = in.Version<<4|id[6]&0x0f, 0x80|id[8]&0x3f
	return fmt.Appendf(nil, `"%x-%x-%x-%x-%x"`, id[:4], id[4:6], id[6:8], id[8:10], id[10:]), nil
}
