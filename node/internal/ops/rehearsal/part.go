package rehearsal

import (
	"cmp"
	"slices"

	"signalbox.internal/node/internal/runtime/rehearse"
	"signalbox.internal/node/wire/rehearsalapi"
	"signalbox.internal/odb/textlimit"
)

// part is the progress and result of a rehearsal on one node.
type part struct {
	Done        bool        `json:"done"`
	Canceled    bool        `json:"canceled"`
	Incomplete  bool        `json:"incomplete"`
	Sources     []progress  `json:"sources"` // in the order of the scope
	Differences differences `json:"differences"`
	Omissions   omissions   `json:"omissions"`
}

// progress counts the samples of one source.
type progress struct {
	rehearsalapi.Counts
	Name           string `json:"name"`
	Listed         bool   `json:"listed"` // Total is known
	Total          int    `json:"total"`
	UpToFirstWrite int    `json:"up_to_first_write"`
	OnlyRead       int    `json:"only_read"`       // equal samples; see [trial.Result]
	Empty          string `json:"empty,omitempty"` // the reason if it has no samples
}

func (p progress) remaining() int { return p.Total - sum(p.Counts) }

func sum(c rehearsalapi.Counts) int { return c.Equal + c.Different + c.Rejected + c.NotRehearsed }

func addCounts(to *rehearsalapi.Counts, c rehearsalapi.Counts) {
	to.Equal += c.Equal
	to.Different += c.Different
	to.Rejected += c.Rejected
	to.NotRehearsed += c.NotRehearsed
}

func newPart(sources []source) part {
	p := part{Sources: make([]progress, len(sources))}
	for i, s := range sources {
		p.Sources[i].Name = s.Name
	}
	return p
}

func (p *part) clone() part {
	c := *p
	c.Sources, c.Omissions = slices.Clone(p.Sources), slices.Clone(p.Omissions)
	c.Differences = differences{Groups: slices.Clone(p.Differences.Groups), Omitted: p.Differences.Omitted}
	return c
}

// record counts the result of a sample of a source. mask hides secrets in its examples.
func (p *part) record(index int, sample string, r rehearse.Result, mask func(string) string) {
	s := &p.Sources[index]
	omitted := 0
	switch r.Outcome {
	case rehearse.Equal:
		s.Equal++
		if r.UpToFirstWrite {
			s.UpToFirstWrite++
		}
		if r.OnlyRead {
			s.OnlyRead++
		}
	case rehearse.Different:
		s.Different++
	case rehearse.Rejected:
		s.Rejected++
	case rehearse.NotRehearsed:
		s.NotRehearsed++
		omitted = 1
	}
	name := func(text string) string { return textlimit.Bytes(mask(text), maxName) }
	if r.Reason != "" {
		p.Omissions.add(rehearsalapi.Omission{Source: s.Name, Reason: r.Reason, Detail: name(r.Detail), Count: omitted})
	}
	p.Incomplete = p.Incomplete || r.Reason == rehearsalapi.ReasonTimeLimit
	for _, d := range r.Differences {
		example := rehearsalapi.Example{Sample: name(sample), Line: d.Line}
		example.Before, example.After = exampleValues(d.Before, d.After, mask)
		p.Differences.add(rehearsalapi.Difference{
			Source: s.Name, Target: name(d.Target), Field: name(d.Field), Kind: d.Kind, Count: 1, Example: example, Records: d.Records, Setting: d.Setting,
		})
	}
}

// skip counts the remaining samples of a source as not rehearsed.
func (p *part) skip(index int, why rehearsalapi.Omission) {
	s := &p.Sources[index]
	why.Source, why.Count = s.Name, s.remaining()
	s.NotRehearsed += why.Count
	p.Omissions.add(why)
	p.Incomplete = true
}

// abort finishes a part early, and counts all remaining samples as not rehearsed.
func (p *part) abort(why rehearsalapi.Omission) {
	reported := false
	for i, s := range p.Sources {
		if s.remaining() > 0 {
			p.skip(i, why)
			reported = true
		}
	}
	if !reported || slices.ContainsFunc(p.Sources, func(s progress) bool { return !s.Listed }) {
		p.Omissions.add(why)
	}
	p.Done, p.Incomplete, p.Canceled = true, true, why.Reason == rehearsalapi.ReasonCanceled
}

// differences has one group for each source, target, field and kind, with the first example.
type differences struct {
	Groups  []rehearsalapi.Difference `json:"groups"`
	Omitted int                       `json:"omitted"` // groups beyond maxGroups; it stops counting at maxSamples
	dropped map[groupKey]bool
}

type groupKey struct{ source, target, field, kind string }

func keyOf(d *rehearsalapi.Difference) groupKey { return groupKey{d.Source, d.Target, d.Field, d.Kind} }

func (list *differences) add(d rehearsalapi.Difference) {
	key := keyOf(&d)
	for i := range list.Groups {
		if keyOf(&list.Groups[i]) == key {
			list.Groups[i].Count += d.Count
			list.Groups[i].Records += d.Records
			return
		}
	}
	if len(list.Groups) < maxGroups {
		list.Groups = append(list.Groups, d)
		return
	}
	if list.dropped == nil {
		list.dropped = map[groupKey]bool{}
	}
	if !list.dropped[key] && len(list.dropped) < maxSamples {
		list.dropped[key] = true
		list.Omitted++
	}
}

// sort puts the most frequent groups first.
func (list *differences) sort() {
	slices.SortFunc(list.Groups, func(a, b rehearsalapi.Difference) int {
		return cmp.Or(cmp.Compare(b.Count, a.Count), cmp.Compare(a.Source, b.Source), cmp.Compare(a.Target, b.Target), cmp.Compare(a.Field, b.Field), cmp.Compare(a.Kind, b.Kind))
	})
}
