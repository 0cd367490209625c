package store

import (
	"crypto/sha256"
	"encoding/binary"
	"iter"
	"strings"
)

// DigestsSize is the number of bytes of one record's digests: 8 for its key, and 8 for its values.
const DigestsSize = 16

// Digests yields the digests of each record's key and values.
func Digests(packed []byte) iter.Seq2[uint64, uint64] {
	return func(yield func(key, values uint64) bool) {
		for rest := packed; len(rest) >= DigestsSize; rest = rest[DigestsSize:] {
			if !yield(binary.BigEndian.Uint64(rest), binary.BigEndian.Uint64(rest[DigestsSize/2:])) {
				return
			}
		}
	}
}

// KeyDigest returns the digest of a key with these values, as in [Digests].
func KeyDigest(values []string) uint64 {
	var text []byte
	for _, value := range values {
		text = AppendText(text, strings.TrimSpace(value))
	}
	sum := sha256.Sum256(text)
	return binary.BigEndian.Uint64(sum[:])
}

// AppendText appends a text and its length to the input of a digest.
func AppendText(out []byte, text string) []byte {
	return append(binary.AppendUvarint(out, uint64(len(text))), text...)
}
