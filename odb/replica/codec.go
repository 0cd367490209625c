package replica

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"math"
	"reflect"
	"slices"
	"sync"
)

// Limits of the pools of encoders and decoders. Type definitions differ between processes, because
// gob numbers types in the order of their first use, so the number of pools needs a bound.
const (
	maxCodecPools = 1024
	maxTypeDefs   = 16 << 10 // bytes
	maxPooledData = 1 << 20  // bytes; a pooled encoder or decoder retains a buffer of its last value
)

// codecKey identifies interchangeable encoders or decoders.
type codecKey struct {
	goType   reflect.Type
	typeDefs string // that a decoder has read; empty for encoders
}

// codecPools holds encoders or decoders that have already processed their type definitions.
type codecPools struct {
	mu    sync.Mutex
	pools map[codecKey]*sync.Pool
}

var encoders, decoders codecPools

// of returns the pool for a key. When there are too many pools, it drops them all.
func (c *codecPools) of(key codecKey) *sync.Pool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.pools[key] == nil {
		if c.pools == nil || len(c.pools) >= maxCodecPools {
			c.pools = map[codecKey]*sync.Pool{}
		}
		c.pools[key] = new(sync.Pool)
	}
	return c.pools[key]
}

// encoder encodes values of one type. gob writes the type definitions only for the first value, so
// they are saved and repeated before each later one.
type encoder struct {
	gob      *gob.Encoder
	out      bytes.Buffer
	typeDefs []byte
}

// encode serializes a value as a complete gob stream for the wire and the log. If gob cannot encode the
// type (a bug that tests would reveal), encode returns nil, which [decode] rejects.
func encode(v any) []byte {
	pool := encoders.of(codecKey{goType: reflect.TypeOf(v)})
	e, reused := pool.Get().(*encoder)
	if !reused {
		e = new(encoder)
		e.gob = gob.NewEncoder(&e.out)
	}
	e.out.Reset()
	e.out.Write(e.typeDefs)
	if err := e.gob.Encode(v); err != nil {
		return nil
	}
	data := e.out.Bytes()
	n, ok := typeDefsLength(data)
	if !ok || reused && n != len(e.typeDefs) {
		return data
	}
	if !reused {
		e.typeDefs = slices.Clone(data[:n])
	}
	data = slices.Clone(data)
	pool.Put(e)
	return data
}

// decoder decodes values that have the same type definitions.
type decoder struct {
	gob *gob.Decoder
	in  bytes.Reader
}

// decode deserializes the output of [encode] into v.
func decode(data []byte, v any) error {
	var (
		pool *sync.Pool
		d    *decoder
	)
	n, ok := typeDefsLength(data)
	if ok {
		pool = decoders.of(codecKey{reflect.TypeOf(v), string(data[:n])})
		d, ok = pool.Get().(*decoder)
	}
	if ok {
		d.in.Reset(data[n:])
	} else {
		d = new(decoder)
		d.in.Reset(data)
		d.gob = gob.NewDecoder(&d.in)
	}
	if err := d.gob.Decode(v); err != nil {
		return fmt.Errorf("read %T: %w", v, err)
	}
	if pool != nil {
		d.in.Reset(nil)
		pool.Put(d)
	}
	return nil
}

// typeDefsLength returns the length of the type definitions that start a gob stream. It returns false
// if the stream's encoder or decoder must not be reused: the stream is too large, or the definitions are
// not followed by exactly one message, as when an interface value defines further types.
func typeDefsLength(stream []byte) (int, bool) {
	for n := 0; n <= maxTypeDefs && len(stream) <= maxPooledData; {
		size, rest, ok := cutGobUint(stream[n:])
		if !ok || size > uint64(len(rest)) {
			break
		}
		typeID, _, ok := cutGobUint(rest[:size])
		if !ok || typeID > math.MaxUint32 {
			break
		}
		after := len(rest[size:])
		if typeID&1 == 0 { // the lowest bit is the sign, and only definitions have negative IDs
			return n, after == 0
		}
		n = len(stream) - after
	}
	return 0, false
}

// cutGobUint reads an unsigned integer in gob's encoding: one byte below 128, or else the negated
// number of bytes followed by the big-endian value.
func cutGobUint(b []byte) (value uint64, rest []byte, ok bool) {
	if len(b) == 0 {
		return 0, nil, false
	}
	if b[0] < 0x80 {
		return uint64(b[0]), b[1:], true
	}
	size := 0x100 - int(b[0])
	if size > 8 || size >= len(b) {
		return 0, nil, false
	}
	for _, digit := range b[1 : 1+size] {
		value = value<<8 | uint64(digit)
	}
	return value, b[1+size:], true
}
