package comparison

import (
	"maps"
	"slices"
	"time"
)

// Checksums are those of one replica, by table.
type Checksums map[string]string

// Result is one comparison. It is stored in the Raft log, so its field names must not change.
type Result struct {
	At        time.Time
	Label     string
	Checksums map[string]Checksums // by member ID, all at the same log position
	Missing   []string             // the other members, which supplied none
}

// Verdict is what the comparisons so far have shown. It is stored, so its field names must not change.
type Verdict struct {
	At      time.Time // of the latest comparison; zero if there was none
	Label   string    // of the latest comparison
	Missing []string  // the members that did not take part in it
	// Unsettled counts the latest comparisons that left a difference or lacked a member.
	Unsettled int

	Majority    []string     // the members whose replicas were equal and more than half of all, if any
	Differences []Difference // sorted by member
}

// Difference names the tables in which a member's replica differs.
type Difference struct {
	Member string
	Tables []string
	// Outvoted means that it differs from a majority. Otherwise it is unknown which replica is correct.
	Outvoted bool
}

// Difference returns the difference of a member, if it has one.
func (v Verdict) Difference(id string) (Difference, bool) {
	i := slices.IndexFunc(v.Differences, func(d Difference) bool { return d.Member == id })
	if i < 0 {
		return Difference{}, false
	}
	return v.Differences[i], true
}

// Outvoted reports whether a member's replica differs from a majority of equal ones.
func (v Verdict) Outvoted(id string) bool {
	d, _ := v.Difference(id)
	return d.Outvoted
}

// Among returns the verdict for a group that now has these members. A difference ends when no member
// remains that has the other data.
func (v Verdict) Among(members []string) Verdict {
	left := func(id string) bool { return !slices.Contains(members, id) }
	v.Missing = slices.DeleteFunc(slices.Clone(v.Missing), left)
	v.Majority = slices.DeleteFunc(slices.Clone(v.Majority), left)
	v.Differences = slices.DeleteFunc(slices.Clone(v.Differences), func(d Difference) bool {
		return left(d.Member) || len(members) == 1 || d.Outvoted && len(v.Majority) == 0
	})
	return v
}

// Next returns the verdict after another comparison. A difference remains until a comparison disproves it.
func (v Verdict) Next(r Result) Verdict {
	compared := slices.Sorted(maps.Keys(r.Checksums))
	members := slices.Sorted(slices.Values(slices.Concat(compared, r.Missing)))
	v = v.Among(members)
	next := Verdict{At: r.At, Label: r.Label, Missing: r.Missing, Majority: r.majority(compared, len(members))}
	if next.Majority == nil && len(r.differingTables(v.Majority...)) == 0 {
		next.Majority = v.Majority // nothing contradicts it
	}
	for _, id := range members {
		if d, differs := next.judge(id, r, v); differs {
			next.Differences = append(next.Differences, d)
		}
	}
	if len(next.Differences) > 0 || len(next.Missing) > 0 {
		next.Unsettled = v.Unsettled + 1
	}
	return next
}

// judge returns a member's difference after the comparison r. v has the new majority.
func (v Verdict) judge(id string, r Result, previous Verdict) (Difference, bool) {
	earlier, differed := previous.Difference(id)
	earlier.Outvoted = earlier.Outvoted && len(v.Majority) > 0
	if r.Checksums[id] == nil {
		return earlier, differed
	}
	compared := slices.Sorted(maps.Keys(r.Checksums))
	references := slices.DeleteFunc(slices.Clone(v.Majority), func(other string) bool { return r.Checksums[other] == nil })
	isMajority := 2*len(references) > len(compared)+len(r.Missing)
	switch {
	case isMajority, earlier.Outvoted && len(references) > 0:
		tables := r.differingTables(id, references[0])
		return Difference{Member: id, Tables: tables, Outvoted: true}, len(tables) > 0
	case earlier.Outvoted:
		return earlier, true
	}
	if len(v.Majority) > 0 {
		compared = slices.DeleteFunc(compared, previous.Outvoted) // their differences are explained
	}
	if tables := r.differingTables(compared...); len(tables) > 0 {
		return Difference{Member: id, Tables: tables}, true
	}
	return earlier, differed && len(r.Missing) > 0
}

// majority returns the members with equal checksums if they are more than half of a group of the given size.
func (r Result) majority(compared []string, size int) []string {
	for _, id := range compared {
		equal := slices.DeleteFunc(slices.Clone(compared), func(other string) bool { return len(r.differingTables(id, other)) > 0 })
		if 2*len(equal) > size {
			return equal
		}
	}
	return nil
}

// differingTables returns the sorted tables in which any two of the members differ. A table counts only
// if the release of every compared member has it.
func (r Result) differingTables(members ...string) []string {
	seen := Checksums{}
	differing := map[string]bool{}
	for _, id := range members {
		for table, sum := range r.Checksums[id] {
			if other, known := seen[table]; known && other != sum {
				differing[table] = true
			}
			seen[table] = sum
		}
	}
	for _, sums := range r.Checksums {
		maps.DeleteFunc(differing, func(table string, _ bool) bool { return sums[table] == "" })
	}
	return slices.Sorted(maps.Keys(differing))
}
