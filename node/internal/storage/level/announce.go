package level

import (
	"context"
	_ "embed" // for marks.txt
	"fmt"
	"strconv"
	"strings"

	"signalbox.internal/node/api/release"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

// previousMarks has the two marks of a member of release 8f45da4, one on each line: hashes of the names of its
// features. That release rejects queues, workflows and much else while a member lacks their hashes.
//
//go:embed marks.txt
var previousMarks string

// levelPrefix precedes the level, which ends the second mark. Release 8f45da4 ignores the word, and removes it
// after a downgrade.
const levelPrefix = " level:"

// Announce records in the ODB that the node or witness with the given ID runs this release. It writes only
// the marks that differ, so it can be called periodically. [Predates] and [SpecBefore] read the time of the second.
func Announce(ctx context.Context, store odb.Marks, id string) error {
	first, second, _ := strings.Cut(strings.TrimSpace(previousMarks), "\n")
	if err := ensure(ctx, store, smallstate.MoreFeatures.For(id), fmt.Sprint(second, levelPrefix, int(release.Current))); err != nil {
		return err
	}
	return ensure(ctx, store, smallstate.Features.For(id), first)
}

func ensure(ctx context.Context, store odb.Marks, mark smallstate.Mark, value string) error {
	stored, err := mark.Read(ctx, store)
	if err != nil || stored.Value == value {
		return err
	}
	return mark.Write(ctx, store, value)
}

// isUpgraded reports whether a member's second mark has this level or a later one.
func isUpgraded(mark string) bool {
	_, text, _ := strings.Cut(mark, levelPrefix)
	announced, err := strconv.Atoi(text)
	return err == nil && release.Level(announced) >= release.Current
}
