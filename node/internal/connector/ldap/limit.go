package ldap

import (
	"errors"
	"net"
	"sync/atomic"
)

const (
	// maxDepth is how deeply the elements of a response may be nested.
	maxDepth = 10
	// elementCost is what each element counts toward the limit besides its bytes.
	elementCost = 16
	// greetingLimit bounds the responses while connecting.
	greetingLimit = 64 << 10
)

var (
	errTooLarge = errors.New("the response is too large")
	errProtocol = errors.New("the response is not LDAP")
)

// responseLimit checks the BER framing of responses before the client parses them, because the
// client accepts 2 GiB per message and copies the content once for each level of nesting.
type responseLimit struct {
	net.Conn
	left     atomic.Int64 // bytes until the limit
	exceeded atomic.Bool

	offset  int64   // bytes scanned
	header  []byte  // of the current element, while it is incomplete
	content int64   // bytes of a primitive element that are still to come
	ends    []int64 // offsets at which the enclosing elements end
}

func newLimit(socket net.Conn) *responseLimit {
	r := &responseLimit{Conn: socket}
	r.left.Store(greetingLimit)
	return r
}

// Read implements [net.Conn].
func (r *responseLimit) Read(p []byte) (int, error) {
	n, err := r.Conn.Read(p)
	if invalid := r.scan(p[:n]); invalid != nil {
		r.exceeded.Store(errors.Is(invalid, errTooLarge))
		return 0, invalid
	}
	return n, err
}

func (r *responseLimit) scan(data []byte) error {
	for len(data) > 0 {
		n := min(max(r.content, 1), int64(len(data)))
		r.offset += n
		if r.content > 0 {
			r.content -= n
		} else if err := r.extendHeader(data[0]); err != nil {
			return err
		}
		data = data[n:]
	}
	return nil
}

// extendHeader adds a byte to the header. LDAP has only one-byte tags and definite lengths.
func (r *responseLimit) extendHeader(c byte) error {
	const sequence, constructed, longTag, longLength = 0x30, 0x20, 0x1f, 0x80
	if r.header = append(r.header, c); len(r.header) == 1 {
		for len(r.ends) > 0 && r.ends[len(r.ends)-1] < r.offset {
			r.ends = r.ends[:len(r.ends)-1]
		}
		if c&longTag == longTag || len(r.ends) == 0 && c != sequence {
			return errProtocol
		}
		return nil
	}
	length := int64(r.header[1])
	if length >= longLength {
		digits := int(length - longLength)
		if digits == 0 || digits > 7 {
			return errProtocol
		}
		if len(r.header) < 2+digits {
			return nil
		}
		length = 0
		for _, digit := range r.header[2:] {
			length = length<<8 | int64(digit)
		}
	}
	cost := int64(elementCost)
	if len(r.ends) == 0 {
		cost += length
	} else if r.offset+length > r.ends[len(r.ends)-1] {
		return errProtocol
	}
	if r.left.Add(-cost) < 0 || len(r.ends) == maxDepth {
		return errTooLarge
	}
	if r.header[0]&constructed != 0 {
		r.ends = append(r.ends, r.offset+length)
	} else {
		r.content = length
	}
	r.header = r.header[:0]
	return nil
}
