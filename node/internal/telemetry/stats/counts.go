package stats

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"
)

// Counts are numbers that add up: those of one name on several nodes, or of
// several names. Quantiles come from the sum of the times, never from other
// quantiles.
type Counts struct {
	Count    int64 `json:"count"`   // ended
	Errors   int64 `json:"errors"`  // of them, ended in an error (services: refused ones too; others: status 500 and up)
	Refused  int64 `json:"refused"` // of them, refused: status 400 to 499
	InFlight int64 `json:"in_flight"`
	BytesIn  int64 `json:"bytes_in,omitempty"`
	BytesOut int64 `json:"bytes_out,omitempty"`
	SumNS    int64 `json:"sum_ns"`
	MinNS    int64 `json:"min_ns,omitempty"`
	MaxNS    int64 `json:"max_ns"`
	Times    Times `json:"times,omitzero"`
}

// Add adds the numbers of o.
func (c *Counts) Add(o Counts) {
	if o.Count > 0 && (c.Count == 0 || o.MinNS < c.MinNS) {
		c.MinNS = o.MinNS
	}
	c.Count += o.Count
	c.Errors += o.Errors
	c.Refused += o.Refused
	c.InFlight += o.InFlight
	c.BytesIn += o.BytesIn
	c.BytesOut += o.BytesOut
	c.SumNS += o.SumNS
	c.MaxNS = max(c.MaxNS, o.MaxNS)
	c.Times.Add(o.Times)
}

// Failed returns how many ended in an error that was not the caller's fault.
func (c Counts) Failed(scope Scope) int64 {
	if scope == Service {
		return max(0, c.Errors-c.Refused) // another node may have counted while it told them
	}
	return c.Errors
}

// Mean returns the mean time; 0 when nothing was counted.
func (c Counts) Mean() time.Duration {
	if c.Count == 0 {
		return 0
	}
	return time.Duration(c.SumNS / c.Count)
}

// Quantile returns the time that a share q of all counted ones did not pass, at most 1 % off.
func (c Counts) Quantile(q float64) time.Duration { return c.Quantiles(q)[0] }

// Quantiles returns the same for several shares, which rise.
func (c Counts) Quantiles(quantiles ...float64) []time.Duration {
	out := c.Times.Quantiles(quantiles...)
	for i := range out {
		out[i] = max(min(out[i], time.Duration(c.MaxNS)), time.Duration(c.MinNS))
	}
	return out
}

// write packs the counts.
func (c Counts) write(w *writer) {
	for _, n := range []int64{c.Count, c.Errors, c.Refused, c.InFlight, c.BytesIn, c.BytesOut, c.SumNS, c.MinNS, c.MaxNS} {
		w.writeUvarint(uint64(max(n, 0)))
	}
	c.Times.write(w)
}

// addCounts adds packed counts to c.
func (r *reader) addCounts(c *Counts) {
	var o Counts
	for _, n := range []*int64{&o.Count, &o.Errors, &o.Refused, &o.InFlight, &o.BytesIn, &o.BytesOut, &o.SumNS, &o.MinNS, &o.MaxNS} {
		*n = int64(r.readUvarint() & (1<<62 - 1)) //nolint:gosec // not negative
	}
	if r.err == nil {
		c.Add(o)
		r.addTimes(&c.Times)
	}
}

// Recent is what happened in about the last minute.
type Recent struct {
	Counts
	Seconds         float64 `json:"seconds"`           // how long it covers
	PerSecond       float64 `json:"per_second"`        // calls that ended
	ErrorsPerSecond float64 `json:"errors_per_second"` // of them, those that ended in an error
}

// Add adds the numbers of o, which may cover another length: rates add up, too.
func (r *Recent) Add(o Recent) {
	r.Counts.Add(o.Counts)
	r.Seconds = max(r.Seconds, o.Seconds)
	r.PerSecond += o.PerSecond
	r.ErrorsPerSecond += o.ErrorsPerSecond
}

// Series is the numbers of one name since the node started, and in the last minute.
type Series struct {
	Scope  Scope     `json:"scope"`
	Name   string    `json:"name"`
	Since  time.Time `json:"since"`
	Total  Counts    `json:"total"`
	Recent Recent    `json:"recent"`
}

// Merge adds up series of equal scope and name, as of several nodes, and sorts
// them by scope and name. Since becomes the earliest.
func Merge(nodes ...[]Series) []Series {
	all := map[Key]*Series{}
	for _, s := range slices.Concat(nodes...) {
		k := Key{s.Scope, s.Name}
		one := all[k]
		if one == nil {
			one = &Series{Scope: s.Scope, Name: s.Name, Since: s.Since}
			all[k] = one
		}
		if s.Since.Before(one.Since) {
			one.Since = s.Since
		}
		one.Total.Add(s.Total)
		one.Recent.Add(s.Recent)
	}
	out := make([]Series, 0, len(all))
	for s := range maps.Values(all) {
		out = append(out, *s)
	}
	slices.SortFunc(out, func(a, b Series) int {
		return cmp.Or(strings.Compare(string(a.Scope), string(b.Scope)), strings.Compare(a.Name, b.Name))
	})
	return out
}
