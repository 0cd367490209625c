package feature

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"strings"

	"signalbox.internal/odb"
)

// markPrefix and a member's ID name the mark that lists its features. Marks are used because
// replicas of every release store them identically, whereas an older replica would drop a new
// field of [odb.MemberReport].
const markPrefix = "features_"

// token abbreviates a feature, so that several hundred fit in a mark.
func token(name string) string {
	sum := sha256.Sum256([]byte(name))
	return base64.RawURLEncoding.EncodeToString(sum[:])[:6]
}

func tokens(names []string) string {
	all := make([]string, len(names))
	for i, name := range names {
		all[i] = token(name)
	}
	return strings.Join(all, " ")
}

// Announce records this binary's features for the node or witness with the given ID. It
// writes only if the record differs, so it can be called periodically.
func Announce(ctx context.Context, store odb.Marks, id string) error {
	want := tokens(supported())
	if got, err := announced(ctx, store, id); err != nil || got == want {
		return err
	}
	return store.SetMark(ctx, markPrefix+id, want)
}

// announced returns a member's tokens, which are empty if it never announced any.
func announced(ctx context.Context, store odb.Marks, id string) (string, error) {
	mark, err := store.Mark(ctx, markPrefix+id)
	if err != nil && odb.KindOf(err) != odb.NotFound {
		return "", err
	}
	return mark.Value, nil
}
