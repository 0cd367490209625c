package messagelog

import (
	"context"
	"slices"
	"time"

	"signalbox.internal/node/wire/messageapi"
)

const (
	spellingsPath = "/messages/spellings"
	maxSpellings  = 5
)

// similarKeys returns the stored business keys that differ from a filter only in letter case. A search itself stays
// exact, because a resend or discard selects by it.
func (l *Log) similarKeys(ctx context.Context, key string) (similar []string) {
	q := listQuery{MessageQuery: messageapi.MessageQuery{Key: key, Limit: maxTimelineMessages}, AnyCase: true}
	replies, _ := queryAllNodes(ctx, l, spellingsPath, q, l.localSpellings)
	for _, r := range replies {
		similar = append(similar, r.Answer...)
	}
	value, named := keyFilter(key).readings()
	similar = slices.DeleteFunc(similar, func(text string) bool { return text == value || text == named.Name+"="+named.Value })
	slices.Sort(similar)
	similar = slices.Compact(similar)
	return similar[:min(len(similar), maxSpellings)]
}

func (l *Log) localSpellings(ctx context.Context, q listQuery) (found []string, err error) {
	l.setIDRange(&q)
	q.stopAt = time.Now().Add(maxScanTime)
	_, _, err = l.store.list(ctx, q, l.newMatcher(q), func(r *record) { found = append(found, keyFilter(q.Key).spellings(l.keysOf(r))...) })
	return found, err
}
