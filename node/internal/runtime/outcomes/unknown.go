package outcomes

import (
	"context"
	"strings"

	"signalbox.internal/odb"
)

// eachUnknown visits the records that [Ledger.List] returns as unknown outcomes, oldest first, without
// describing them. It reports whether there may be more than the [MaxLost] that it reads.
func (l *Ledger) eachUnknown(ctx context.Context, visit func(service string, o odb.Once, d *details)) (more bool, err error) {
	all, err := l.lost(ctx)
	isLost := make(map[string]bool, len(all))
	for _, o := range all {
		isLost[o.Key] = true
	}
	for _, o := range all {
		d := detailsOf(o)
		by := append(strings.SplitN(o.Holder, " ", 4), "", "")
		if version := by[1]; version != "" && !isLost[d.Write] {
			visit(by[2], o, &d)
		}
	}
	return len(all) == MaxLost, err
}

// CountUnknown counts up to [MaxLost] unknown outcomes by service. Records of earlier releases have no service.
func (l *Ledger) CountUnknown(ctx context.Context) (map[string]int64, error) {
	counts := map[string]int64{}
	_, err := l.eachUnknown(ctx, func(service string, _ odb.Once, _ *details) { counts[service]++ })
	return counts, err
}
