package feature

import (
	"context"
	"crypto/sha256"
	_ "embed" // for firstmark.txt
	"encoding/base64"
	"strings"
	"sync"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

// continuationSuffix ends a member's first ODB metadata entry, [smallstate.Features], while its second,
// [smallstate.MoreFeatures], is valid.
//
// Metadata entries are used because replicas of every release store them identically, whereas an older
// replica would drop a new field of [odb.MemberReport]. There are two because an entry holds only 4,000
// characters. One older release (commit e3e864d) reads only the first entry, so that entry lists the
// features known to that release. A member that is downgraded to that release rewrites the first entry
// without the suffix, which invalidates the second.
const continuationSuffix = " +"

// firstEntryFeatureHashes lists the hashes of the features that belong in a member's first ODB metadata
// entry; see [continuationSuffix].
//
//go:embed firstmark.txt
var firstEntryFeatureHashes string

// encodeFeatureEntries encodes feature names as the values of a member's two ODB metadata entries; see
// [continuationSuffix].
func encodeFeatureEntries(names []string) (first, second string) {
	var known, newer []string
	for _, name := range names {
		if strings.Contains(firstEntryFeatureHashes, featureHash(name)) {
			known = append(known, name)
		} else {
			newer = append(newer, name)
		}
	}
	return joinFeatureHashes(known) + continuationSuffix, joinFeatureHashes(newer)
}

// featureHash returns a six-character hash of a feature name, so that several hundred features fit in one
// ODB metadata entry.
func featureHash(name string) string {
	sum := sha256.Sum256([]byte(name))
	return base64.RawURLEncoding.EncodeToString(sum[:])[:6]
}

// joinFeatureHashes returns the [featureHash] of each feature name, separated by spaces.
func joinFeatureHashes(names []string) string {
	all := make([]string, len(names))
	for i, name := range names {
		all[i] = featureHash(name)
	}
	return strings.Join(all, " ")
}

// ownFeatureEntries returns the encoded features of this binary.
var ownFeatureEntries = sync.OnceValues(func() (first, second string) { return encodeFeatureEntries(supportedFeatures()) })

// Announce records in the ODB which features this binary supports, for the node or witness with the
// given ID. It writes only if the record differs, so it can be called periodically.
func Announce(ctx context.Context, store odb.Marks, id string) error {
	first, second := ownFeatureEntries()
	if got, err := announcedFeatureHashes(ctx, store, id); err != nil || got == first+" "+second {
		return err
	}
	if err := smallstate.MoreFeatures.For(id).Write(ctx, store, second); err != nil {
		return err
	}
	return smallstate.Features.For(id).Write(ctx, store, first)
}

// announcedFeatureHashes returns the space-separated hashes of the features that a member has recorded in
// the ODB, or "" if it never announced any.
func announcedFeatureHashes(ctx context.Context, store odb.Marks, id string) (string, error) {
	first, err := smallstate.Features.For(id).Read(ctx, store)
	if err != nil {
		return "", err
	}
	if !strings.HasSuffix(first.Value, continuationSuffix) {
		return first.Value, nil
	}
	second, err := smallstate.MoreFeatures.For(id).Read(ctx, store)
	if err != nil {
		return "", err
	}
	return first.Value + " " + second.Value, nil
}
