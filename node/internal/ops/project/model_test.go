package project_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"path"
	"slices"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
)

// consumer is the model of a channel, job or package: its key, up to two portable fields and a site
// field. The zero value does not exist.
type consumer [4]string

const siteField = 3

// consumers are indexed by a channel's queue, a job's payload or a package's name, which never change.
// The model knows no IDs.
type consumers map[string]consumer

func observe(t *testing.T, snap *odb.Snapshot) consumers {
	all := consumers{}
	add := func(queue string, c consumer) {
		if other := all[queue]; other[0] != "" {
			t.Fatalf("%s and %s both consume %s", other[0], c[0], queue)
		}
		all[queue] = c
	}
	for _, j := range odb.Each[*odb.JobSpec](snap) {
		add(string(j.S.Payload), consumer{j.Key(), j.S.Description, fmt.Sprint(j.S.Cron, j.S.Interval)})
	}
	for _, p := range odb.UsedPackages(snap) {
		add(p.Name, consumer{"package/" + p.Name, fmt.Sprint(p.Hash[:1], p.Services)})
	}
	for _, c := range odb.Each[*odb.ChannelSpec](snap) {
		broker, _ := odb.Find[*odb.OutgoingSpec](snap, "outgoing", c.S.Connection)
		add(c.S.AMQP.Queue, consumer{c.Key(), c.S.Description, broker.Host, fmt.Sprint(c.S.Nodes)})
	}
	return all
}

func (all consumers) set(queue string, c consumer) {
	all[queue] = c
	if c[0] == "" {
		delete(all, queue)
	}
}

func queuesOf(sets ...consumers) []string {
	all := consumers{}
	for _, set := range sets {
		maps.Copy(all, set)
	}
	return slices.Sorted(maps.Keys(all))
}

// predict merges the first fields of one consumer. take answers its conflicts.
func predict(base, source, target consumer, fields int, take bool) (result consumer, conflict bool) {
	switch {
	case base[0] == "" && target[0] == "":
		return source, false
	case source[0] == "" && (base[0] == "" || target[0] == ""):
		return target, false
	case source[0] == "":
		if conflict = !slices.Equal(base[:fields], target[:fields]); !conflict || take {
			return source, conflict
		}
	case target[0] == "":
		if conflict = !slices.Equal(base[1:fields], source[1:fields]); conflict && take {
			return source, true
		}
	default:
		for i := range fields {
			both := source[i] != base[i] && target[i] != base[i] && source[i] != target[i]
			conflict = conflict || both
			if target[i] == base[i] || both && take {
				target[i] = source[i]
			}
		}
	}
	return target, conflict
}

// site is a cluster and what the model expects of it.
type site struct {
	*cluster
	random   *rand.Rand
	bases    map[int64]consumers // what the source had sent, by revision
	promoted int64               // the revision of the last promotion, if it can be reverted
	restore  func()
}

func (s *site) base(revision int64) consumers {
	for s.bases[revision] == nil {
		revision--
	}
	return maps.Clone(s.bases[revision])
}

// edit makes a random change.
func (s *site) edit(fresh string, isSource bool) {
	switch s.random.IntN(4) {
	case 0:
		s.editJob(fresh)
	case 1:
		s.editPackage(fresh)
	default:
		s.editChannel(fresh, isSource)
	}
}

func (s *site) editJob(fresh string) {
	jobs := s.snap().List("job")
	if s.random.IntN(3*len(jobs)+1) == 0 {
		s.do(fmt.Sprintf("job/%s {service: s, interval: 1h, payload: %[1]s}", fresh))
		return
	}
	steps := []string{"-", fresh, "{description: " + fresh + "}", `{interval: null, cron: "0 3 * * *"}`, "{interval: 2h, cron: null}"}
	s.do(jobs[s.random.IntN(len(jobs))].Key() + " " + steps[s.random.IntN(len(steps))])
}

// editPackage deploys a version that has as many services as its number, so 0 deletes the package.
func (s *site) editPackage(name string) {
	snap, version := s.snap(), s.random.IntN(5)
	if all := odb.UsedPackages(snap); s.random.IntN(3*len(all)+1) > 0 {
		name = all[s.random.IntN(len(all))].Name
	}
	var changes []odb.Change
	for i := range 4 {
		c := odb.Change{Op: odb.Create, Kind: "service", Name: fmt.Sprint(name, ".s", i)}
		d, exists := snap.Get(c.Kind, c.Name)
		if exists {
			c.Op, c.Base = odb.Update, d.Version
		}
		switch {
		case i < version:
			c.Spec = fmt.Appendf(nil, `{"package":%q,"hash":"%d%063x"}`, name, version, name)
		case exists:
			c.Op = odb.Delete
		default:
			continue
		}
		changes = append(changes, c)
	}
	s.apply(changes...)
}

// editChannel swaps names only in the source.
func (s *site) editChannel(fresh string, isSource bool) {
	snap := s.snap()
	channels, broker := snap.List("channel"), snap.List("outgoing")[s.random.IntN(2)].Name
	if len(channels) < 2 || s.random.IntN(len(channels)+2) == 0 {
		s.do(fmt.Sprintf("channel/%s {transport: amqp, connection: %s, amqp: {queue: %[1]s}, service: s, description: new}", fresh, broker))
		return
	}
	order := s.random.Perm(len(channels))
	a, b := channels[order[0]], channels[order[1]]
	steps := []string{"-", fresh, "{description: " + fresh + "}", "{description: same}", "{connection: " + broker + "}", "{nodes: " + fresh + "}"}
	switch n := s.random.IntN(len(steps) + 2); {
	case n < len(steps):
		s.do(a.Key() + " " + steps[n])
	case n == len(steps) || !isSource:
		s.do("outgoing/" + broker + " " + fresh)
	default:
		s.do(fmt.Sprintf("%s %s; %s %s; channel/%s %s", a.Key(), fresh, b.Key(), a.Name, fresh, b.Name))
	}
}

func (s *site) answers() (answers promotionapi.MergeAnswers, take bool) {
	if s.random.IntN(2) == 0 {
		return promotionapi.MergeAnswers{Take: []string{"all"}}, true
	}
	return promotionapi.MergeAnswers{Keep: []string{"all"}}, false
}

func hasDuplicateName(all consumers) bool {
	names := map[string]bool{}
	for _, c := range all {
		names[c[0]] = true
	}
	return len(names) < len(all)
}

// expect compares the cluster with the model. A consumer that remains must retain its ID, and so its backlog.
func (s *site) expect(what string, before *odb.Snapshot, want consumers) {
	s.t.Helper()
	after := s.snap()
	if got := observe(s.t, after); !maps.Equal(got, want) {
		s.t.Fatalf("%s:\nwas  %v\ngot  %v\nwant %v", what, observe(s.t, before), got, want)
	}
	for queue, c := range observe(s.t, before) {
		kind := path.Dir(c[0])
		old, _ := before.Get(kind, path.Base(c[0]))
		if now, exists := after.Get(kind, path.Base(want[queue][0])); exists && now.ID != old.ID {
			s.t.Fatalf("%s: %s has another ID", what, now.Name)
		}
	}
}

// adopts reports whether a promotion meets a consumer without an origin. Names decide then, which
// TestFirstMerge covers and the model does not.
func adopts(base, sent, target consumers, source projectapi.ProjectSource) bool {
	for own, c := range target {
		for queue := range sent {
			former := slices.Contains(source.Definitions[sent[queue][0]].FormerNames, path.Base(c[0]))
			sameName := target[queue][0] == "" && (sent[queue][0] == c[0] || base[queue][0] == c[0] || former)
			if base[own][0] == "" && (queue == own || sameName) {
				return true
			}
		}
	}
	return false
}

func (s *site) promote(source *site) bool {
	before, in, sent := s.snap(), source.export(), observe(s.t, source.snap())
	base, want := s.base(before.Revision()), observe(s.t, before)
	queues := queuesOf(base, sent)
	one := queuesOf(sent)[s.random.IntN(len(sent))]
	if s.random.IntN(3) == 0 {
		queues, in = []string{one}, source.export(sent[one][0])
	}
	if adopts(base, sent, want, in.Source) {
		return false
	}
	in.Prune = s.random.IntN(3) > 0
	unanswered := s.plan(in)
	var take bool
	in.Answers, take = s.answers()
	conflicts := false
	for _, queue := range queues {
		if sent[queue][0] != "" || in.Prune || want[queue][0] == "" {
			result, conflict := predict(base[queue], sent[queue], want[queue], siteField, take)
			conflicts = conflicts || conflict
			want.set(queue, result)
			base.set(queue, sent[queue])
		}
	}
	asked := slices.ContainsFunc(unanswered.Items, func(i promotionapi.MergeItem) bool {
		return i.Kind != "outgoing" && i.Action == promotionapi.MergeConflict
	})
	r := s.merge(in)
	if applicable(r) == hasDuplicateName(want) || asked != conflicts {
		s.t.Fatalf("promotion: %s %v\nwas  %v\nsent %v\nbase %v\nwant %v, conflicts: %t", summary(r), r.Errors, observe(s.t, before), sent, s.base(before.Revision()), want, conflicts)
	}
	if !applicable(r) {
		return false
	}
	s.expect("promotion: "+summary(r), before, want)
	s.bases[s.snap().Revision()], s.promoted = base, 0
	if len(r.Changes) > 0 {
		s.promoted = before.Revision() + 1
	}
	in.Answers = promotionapi.MergeAnswers{}
	if again := s.plan(in); !applicable(again) || len(again.Changes) > 0 {
		s.t.Fatalf("a repeated promotion is not empty: %s", summary(again))
	}
	return true
}

func (s *site) revertLast() bool {
	if s.promoted == 0 {
		return false
	}
	now := s.snap()
	before, after, want := observe(s.t, s.at(s.promoted-1)), observe(s.t, s.at(s.promoted)), observe(s.t, now)
	answers, take := s.answers()
	for _, queue := range queuesOf(before, after) {
		result, _ := predict(after[queue], before[queue], want[queue], siteField+1, take)
		want.set(queue, result)
	}
	r := s.revert(s.promoted, answers)
	if applicable(r) == hasDuplicateName(want) {
		s.t.Fatalf("revert: %s %v, want %v", summary(r), r.Errors, want)
	}
	if !applicable(r) {
		return false
	}
	s.expect("revert: "+summary(r), now, want)
	base := s.base(s.promoted - 1)
	for queue, c := range s.base(s.promoted) {
		if base[queue][0] == "" && want[queue][0] != "" { // its creation was kept
			base[queue] = c
		}
	}
	s.bases[s.snap().Revision()], s.promoted = base, 0
	return true
}

func (s *site) rollBack(earliest int64) {
	now := s.snap()
	to := max(earliest, now.Revision()-s.random.Int64N(8))
	planned, _ := s.planRollback(s.at(to))
	if changes := odb.Changes(planned); len(changes) > 0 {
		s.commit(changes, s.journal().At(to))
		s.bases[now.Revision()+1], s.promoted = s.base(to), 0
	}
}

func (s *site) backUpOrRestore() {
	if s.restore != nil {
		s.restore()
		return
	}
	restore, bases := s.backUp(), maps.Clone(s.bases)
	s.restore = func() {
		restore()
		s.bases, s.promoted, s.restore = bases, 0, nil
	}
}

func TestPromotionModel(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	testkit.NoRerun(t)
	t.Parallel()
	runs := 2
	if testkit.In(testkit.Chaos) {
		runs = 20
	}
	random, done := testkit.Rand(t), map[string]int{}
	for run := range runs {
		t.Run(fmt.Sprint(run), func(t *testing.T) { runModel(t, random, done) })
	}
	if t.Log(done); done["promote true"] == 0 || done["revert true"] == 0 {
		t.Error("the runs applied no promotion or no revert")
	}
}

func runModel(t *testing.T, random *rand.Rand, done map[string]int) {
	newSite := func() *site { return &site{cluster: newCluster(t), random: random, bases: map[int64]consumers{0: {}}} }
	source, targets := newSite(), []*site{newSite(), newSite()}
	source.do("service/s {engine: go}; outgoing/a {type: amqp, host: a.example, username: u, password: {ref: 'env:P'}}; outgoing/b {type: amqp, host: b.example, username: u, password: {ref: 'env:P'}}")
	for _, target := range targets {
		target.merge(source.export())
	}
	source.editChannel("first", true)
	start := source.snap().Revision()
	for step := range 200 {
		target, fresh := targets[random.IntN(2)], fmt.Sprint("v", step)
		switch n := random.IntN(40); {
		case n < 14:
			source.edit(fresh, true)
		case n < 22:
			target.edit(fresh, false)
		case n < 32:
			done[fmt.Sprint("promote ", target.promote(source))]++
		case n < 36:
			done[fmt.Sprint("revert ", target.revertLast())]++
		case n < 38:
			target.rollBack(1)
		case n < 39:
			source.rollBack(start)
		default:
			target.backUpOrRestore()
		}
	}
}
