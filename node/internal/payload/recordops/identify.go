package recordops

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"io"
	"regexp"
	"strings"
	"sync"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/internal/platform/digestmap"
	"signalbox.internal/node/service"
)

// maxCounted bounds the memory of an identifier. Further distinct values are identified by content and position.
const maxCounted = 800_000

var blobHandle = regexp.MustCompile(`"\$blob":"(\w+)"`)

// identifier derives an ID from a value's content and from the number of equal values before it. An ID therefore
// does not change when other records are corrected, added or removed, or when its fields are reordered.
type identifier struct {
	blobs *service.Blobs

	mu        sync.Mutex
	seen      digestmap.Map[struct{}] // by content
	repeats   digestmap.Map[uint32]   // of those in seen that have occurred again
	total     uint32
	canonical canonicalizer
	scratch   []byte
}

func newIdentifier(blobs *service.Blobs) *identifier { return &identifier{blobs: blobs} }

func (i *identifier) id(scope, value string) string {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.scratch = i.canonical.appendValue(i.start(scope), value)
	return i.finish()
}

// idsOf returns the ID of each element of a JSON array.
func (i *identifier) idsOf(scope, list string) []string {
	i.mu.Lock()
	defer i.mu.Unlock()
	ids := []string{}
	for at := skipSeparators(list, 1); !isClosed(list, at); at = skipSeparators(list, at) {
		i.scratch, at = i.canonical.appendAt(i.start(scope), list, at, 0)
		ids = append(ids, i.finish())
	}
	return ids
}

// start returns the text that precedes a value's canonical form.
func (i *identifier) start(scope string) []byte { return append(append(i.scratch[:0], scope...), 0) }

// finish returns the ID of the text in scratch.
func (i *identifier) finish() string {
	sum := sha256.Sum256(i.scratch)
	content := binary.BigEndian.Uint64(sum[:])
	binary.BigEndian.PutUint64(sum[:], content+uint64(i.occurrence(content)))
	var id [11]byte
	base64.RawURLEncoding.Encode(id[:], sum[:8])
	return string(id[:])
}

// occurrence counts a value, and returns what distinguishes it from the equal ones before it.
func (i *identifier) occurrence(content uint64) uint32 {
	i.total++
	if i.seen.Len() == maxCounted && i.seen.Find(content) == nil {
		return i.total
	}
	if _, known := i.seen.Add(content); !known {
		return 0
	}
	repeats, _ := i.repeats.Add(content)
	*repeats++
	return *repeats
}

// withDigests replaces blob handles, which differ in each attempt, with the digests of their bytes.
func (i *identifier) withDigests(value string) (_ string, failure error) {
	if !strings.Contains(value, "$blob") {
		return value, nil
	}
	value = blobHandle.ReplaceAllStringFunc(value, func(handle string) string {
		content, err := i.blobs.Open(service.Blob{ID: blobHandle.FindStringSubmatch(handle)[1]})
		if err != nil {
			return handle // data that only resembles a handle
		}
		digest := sha256.New()
		if _, err := io.Copy(digest, content); err != nil {
			failure = err
		}
		return fmt.Sprintf(`"$blob":"%x"`, digest.Sum(nil))
	})
	return value, failure
}

// identify returns the IDs of `values` in a `scope`, which is empty for the source's records. With `alone`, earlier
// values do not count. It avoids encoding/json, which would take longer than identifying the values. With `input`,
// the only value is the call's input.
func (s *session) identify(args gjson.Result) (any, error) {
	in := args.Map()
	scope, identifier := in["scope"].Str, s.others
	if in["alone"].Bool() {
		identifier = newIdentifier(s.blobs)
	} else if scope == "" {
		identifier = s.ids
	}
	if in["input"].Bool() {
		return []string{identifier.id(scope, string(s.input))}, nil
	}
	values, err := identifier.withDigests(in["values"].Raw)
	if err != nil {
		return nil, err
	}
	return identifier.idsOf(scope, values), nil
}
