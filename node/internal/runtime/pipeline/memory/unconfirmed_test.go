package memory

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/odb"
)

// feed is an integration with a table and a mail, whose mapping and compared fields can change.
type feed struct {
	*rig
	mapping, fields int
	restored        time.Time
	table, mail     map[int]string // what they have, by key
}

func newFeed(t *testing.T) *feed {
	t.Helper()
	return &feed{rig: newRig(t), table: map[int]string{}, mail: map[int]string{}}
}

func (f *feed) node() *Store {
	return New(Config{
		Node: "a", Cursors: f.rig, Leases: f.DB, Snapshot: func() *odb.Snapshot { return f.snap }, Now: time.Now,
		RestoredAt: func(context.Context) (time.Time, error) { return f.restored, nil },
		Targets: func(context.Context, string) ([]Target, error) {
			return []Target{{"table", fmt.Sprint("t", f.mapping), true}, {"mail", fmt.Sprint("m", f.mapping), false}}, nil
		},
	})
}

func fieldsName(fields int) string { return []string{"", "a", "b"}[fields] }

func valuesDigest(fields string, value int) uint64 { return spread(10*int((fields + " ")[0]) + value) }

// send runs one record, and returns the targets that have received it.
func (f *feed) send(s *Store, key, value int, fails bool) (received []string) {
	f.t.Helper()
	a := s.Begin(f.service, fmt.Sprint(f.runs.Add(1)))
	a.Fields = fieldsName(f.fields)
	r := Record{Key: spread(key), Values: valuesDigest(a.Fields, value)}
	out, err := a.Compare(f.t.Context(), []Record{r})
	if len(out.Former) > 0 {
		for _, fields := range out.FormerFields {
			r.Former = append(r.Former, valuesDigest(fields, value))
		}
		out, err = a.Compare(f.t.Context(), []Record{r})
	}
	f.must(errors.Join(err, a.StoreClaims(f.t.Context())))
	if len(out.Passed) > 0 {
		received, f.table[key] = append(received, "table"), fmt.Sprint(f.mapping, value)
	}
	if len(out.Passed) > 0 && !fails && !slices.Contains(out.Withheld, "mail") {
		received, f.mail[key] = append(received, "mail"), fmt.Sprint(f.mapping, value)
	}
	if !fails {
		a.Confirm()
	}
	f.must(a.Close(f.t.Context()))
	return received
}

func (f *feed) question(s *Store) integrationapi.UnconfirmedKeys {
	f.t.Helper()
	open, err := s.Unconfirmed(f.t.Context())
	f.must(err)
	return open[f.service.Name]
}

func (f *feed) decide(s *Store, action string) {
	f.t.Helper()
	_, err := s.Decide(f.t.Context(), f.service, integrationapi.KeysDecision{ID: f.question(s).ID, Action: action})
	f.must(err)
}

// The table always ends with the current mapping. So does the mail unless a question is open, and it is not repeated unasked.
func TestRandomDeployments(t *testing.T) {
	f := newFeed(t)
	random, nodes := rand.New(rand.NewPCG(3, 4)), []*Store{f.node(), f.node()}
	delivered := map[int]int{} // the value that both targets have, plus 1
	for step := range 300 {
		node, at := nodes[random.IntN(2)], fmt.Sprint("step ", step)
		switch random.IntN(12) {
		case 0:
			nodes[random.IntN(2)] = f.node()
		case 1:
			f.mapping = random.IntN(2)
		case 2:
			f.fields = random.IntN(3)
		case 3:
			if f.question(node).Keys == 0 {
				continue
			}
			f.decide(node, integrationapi.KeysRedeliver)
			f.equal(at+": open keys", f.question(node).Keys, 0)
			clear(delivered)
		default:
			key, value, fails := random.IntN(3), random.IntN(2), random.IntN(6) == 0
			received := f.send(node, key, value, fails)
			f.equal(at+": repeats the mail", slices.Contains(received, "mail") && delivered[key] == value+1, false)
			if fails {
				delete(delivered, key)
				continue
			}
			delivered[key] = value + 1
			f.equal(at+": table", f.table[key], fmt.Sprint(f.mapping, value))
			f.equal(at+": mail is current or in question", f.mail[key] == f.table[key] || f.question(node).Keys > 0, true)
			f.equal(at+": second input", f.send(nodes[random.IntN(2)], key, value, false), "[]")
		}
	}
}

func TestKeysOfAnEarlierRelease(t *testing.T) {
	for name, c := range map[string]struct {
		restored time.Time
		mapping  int
		want     string
	}{
		"upgrade":                 {want: "0  []"},
		"restore before its runs": {restored: time.Now().AddDate(0, 0, -2), want: "0  []"},
		"restore":                 {restored: time.Now().Add(time.Hour), want: "1 restored [table]"},
		"change before a run":     {mapping: 1, want: "1 changed [table]"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFeed(t)
			f.send(f.rig.node(), 1, 1, false)
			f.restored, f.fields = c.restored, 1
			s := f.node()
			f.must(s.Adopt(t.Context()))
			f.mapping = c.mapping
			q := f.question(s)
			f.equal("question and input", fmt.Sprintf("%d %s %v", q.Keys, q.Reason, f.send(s, 1, 1, false)), c.want)
			f.equal("former digests", s.journalOf(f.service.ID).table.flags.count(formerFields), 0)
		})
	}
}

func TestFlagsSurviveARenameAndAnOutdatedDecision(t *testing.T) {
	f := newFeed(t)
	s := f.node()
	f.send(s, 1, 1, false)
	f.send(s, 2, 1, false)
	f.mapping = 1
	outdated := f.question(s).ID
	f.mapping = 2
	f.equal("input", f.send(s, 1, 1, false), "[table]")
	_, err := s.Decide(t.Context(), f.service, integrationapi.KeysDecision{ID: outdated, Action: integrationapi.KeysAccept})
	f.equal("outdated decision", err, ErrNoQuestion)
	f.deploy(2, "renamed", "job1")
	f.equal("open keys", f.question(s).Keys, 2)
	f.decide(s, integrationapi.KeysAccept)
	s = f.node()
	f.equal("after accepting", fmt.Sprint(f.question(s).Keys, f.send(s, 1, 1, false), f.send(s, 2, 1, false)), "0 [] [table]")
}
