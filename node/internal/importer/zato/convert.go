package zato

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/internal/importer"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

// Config says how to convert.
type Config struct {
	// Current are the definitions of the cluster; nil means that they are not known:
	// then what a channel refers to is believed to be there.
	Current []odb.Definition
	// Services gives services another name: Zato's to ours.
	Services map[string]string
	// Placeholder is a service that takes the place of those that are not in the
	// cluster; empty leaves their channels out.
	Placeholder string
	// Allow are networks that every outgoing connection may reach besides public ones.
	Allow []string
	// References replaces secrets in clear by references to variables, so that the
	// documents may be kept in a file.
	References bool
	// Disabled switches channels and jobs off of which neither the files nor the cluster say
	// whether they are on.
	Disabled  bool
	LookupEnv func(string) (string, bool) // nil finds no variable
	Code      *Code                       // nil if only configuration is imported
}

// Convert makes definitions of an input. It changes the input, which must not be
// used again. What cannot be converted is in the report; an error means that the
// configuration is wrong.
func Convert(in *Input, cfg Config) (importer.Result, error) {
	if cfg.LookupEnv == nil {
		cfg.LookupEnv = func(string) (string, bool) { return "", false }
	}
	for i, a := range cfg.Allow {
		if _, err := odb.ParsePrefix(a); err != nil {
			return importer.Result{}, odb.Errorf(odb.Invalid, "convert", "", "allowed network %d: %w", i+1, err)
		}
	}
	c := &converter{cfg: cfg, current: map[string]json.RawMessage{}, byName: map[string]*job{}, claims: map[string]*job{}, used: map[string]bool{}, made: map[string]bool{}, unsaid: map[family]bool{}}
	for _, d := range cfg.Current {
		c.current[d.Key()] = d.Spec
	}
	c.addCode(in)
	in.expand()
	if p := cfg.Placeholder; p != "" && !c.exists("service", p) {
		return importer.Result{}, odb.Errorf(odb.NotFound, "convert", "service/"+p, "the placeholder service does not exist")
	}
	c.notes = in.notes
	c.prepare(in)
	c.nameAll()
	c.claimed()
	// What is referred to comes first: credentials, then connections, then channels.
	order := func(j *job) family {
		if j.o.typ.family >= familyConnectionOf {
			return familyREST
		}
		return j.o.typ.family
	}
	for _, j := range slices.SortedStableFunc(slices.Values(c.jobs), func(a, b *job) int { return int(order(a) - order(b)) }) {
		if !j.left() {
			c.convert(j)
		}
	}
	c.joinMLLP()
	c.chain()
	c.pubsub()
	c.addBuiltins()
	return c.result(), nil
}

// converter is one conversion.
type converter struct {
	cfg     Config
	current map[string]json.RawMessage // specs of the cluster, by kind/name
	jobs    []*job
	byName  map[string]*job // credentials and groups, by "security/" or "group/" and Zato's name
	claims  map[string]*job // what channels answer
	used    map[string]bool // keys of Config.Services
	vars    []need
	made    map[string]bool // names of variables that we made up
	notes   []string
	unsaid  map[family]bool // of one of them the files do not say whether it is on

	added []odb.Document // definitions that do not correspond to one object
}

// need is a variable with the object that needs it.
type need struct {
	importer.Variable
	of *job
}

// job is one object on its way to a definition.
type job struct {
	o       *object
	as      string
	spec    map[string]any
	notes   []importer.Note
	reason  string
	remedy  string
	members []*job // of a group
	client  string // the pubsub definition that it is part of
	partOf  *job   // the MLLP channel of which it is a route
}

func (j *job) left() bool { return j.reason != "" }

// leave gives up on an object. The first reason counts.
func (j *job) leave(remedy, reason string, args ...any) {
	if j.reason == "" {
		j.reason, j.remedy = fmt.Sprintf(reason, args...), remedy
	}
}

func (j *job) note(attr, text string, args ...any) {
	j.notes = append(j.notes, importer.Note{Attribute: attr, Text: fmt.Sprintf(text, args...)})
}

// set sets a field, or with OBJECT.FIELD one of a nested object.
func (j *job) set(field string, value any) {
	outer, inner, nested := strings.Cut(field, ".")
	if !nested {
		j.spec[field] = value
		return
	}
	object, ok := j.spec[outer].(map[string]any)
	if !ok {
		object = map[string]any{}
		j.spec[outer] = object
	}
	object[inner] = value
}

// text returns an attribute that is a text or a number, without blanks around it.
func (j *job) text(names ...string) string { return j.o.first(names...) }

// exists reports whether the cluster has a definition; of a cluster that is not
// known it has any.
func (c *converter) exists(kind, name string) bool {
	_, ok := c.current[kind+"/"+name]
	return ok || c.cfg.Current == nil
}

// isNew reports whether the cluster lacks the definition of an object, or is not known.
func (c *converter) isNew(j *job) bool { return c.current[j.o.typ.kind+"/"+j.as] == nil }

// prepare makes the jobs: variables filled in, and left what can be seen at once.
func (c *converter) prepare(in *Input) {
	for _, o := range in.objects {
		j := &job{o: o, spec: map[string]any{}}
		c.jobs, o.job = append(c.jobs, j), j
		if o.typ.family == familyLeft {
			j.leave(o.typ.do, "%s", cmp.Or(o.typ.why, "Signalbox has no equivalent kind"))
			continue
		}
		c.overrides(o)
		if attr, missing := c.resolve(o); missing != "" {
			j.leave("set it and import again", "%s requires the environment variable %s, which is not set", attr, missing)
			continue
		}
		o.name = strings.TrimSpace(scalarText(o.attrs["name"]))
		if o.name == "" {
			j.leave("add a name", "it has no name")
			continue
		}
		c.register(j)
	}
}

// register lets others find a credential or a group by name, and refuses the
// second object of a name.
func (c *converter) register(j *job) {
	key := fmt.Sprintf("%d/%s", j.o.typ.family, j.o.name)
	if other := c.byName[key]; other != nil {
		j.leave("rename one of them", "the same name is already used at %s", place(other.o.file, other.o.line))
		return
	}
	c.byName[key] = j
}

// claimed notes what channels of the cluster answer that the files say nothing of.
func (c *converter) claimed() {
	ours := map[string]bool{}
	for _, j := range c.jobs {
		ours[j.o.typ.kind+"/"+j.as] = true
	}
	for _, d := range c.cfg.Current {
		if ours[d.Key()] {
			continue
		}
		spec, err := odb.Decode(d.Kind, d.Plain())
		if claimer, ok := spec.(odb.Claimer); ok && err == nil && d.Kind == "channel" {
			for _, claim := range claimer.Claims() {
				c.claims[claim] = &job{as: d.Name}
			}
		}
	}
}

// find returns the object of a family by its name in Zato; nil when there is none.
func (c *converter) find(f family, name string) *job { return c.byName[fmt.Sprintf("%d/%s", f, name)] }

// convert makes the spec of one object.
func (c *converter) convert(j *job) {
	j.attributes()
	if j.left() {
		return
	}
	if active, ok := truth(j.o.attrs["is_active"]); ok && !active {
		j.set("enabled", false)
	} else if v := j.o.attrs["is_active"]; !ok && isSet(v) {
		j.note("is_active", "neither true nor false; the definition is disabled")
		j.set("enabled", false)
	} else if !ok && (j.o.typ.kind == "channel" || j.o.typ.family == familyJob) {
		c.silent(j)
	}
	if d := j.text("description"); d != "" {
		j.set("description", d)
	}
	if convert := j.o.typ.convert; convert != nil {
		convert(c, j)
	}
	if j.o.typ.kind == "" || j.left() {
		return
	}
	if j.as != j.o.name {
		j.note("name", "renamed to %s", j.as)
	}
	if !j.sharesPort() { // joinMLLP checks the channel that gets the port
		c.check(j)
	}
}

// silent decides about a channel or a job of which the file does not say whether it is on: it
// stays as it is in the cluster, and a new one is as the user wants it.
func (c *converter) silent(j *job) {
	c.unsaid[j.o.typ.family] = true
	var stored struct{ Enabled *bool }
	raw, there := c.current[j.o.typ.kind+"/"+j.as]
	_ = json.Unmarshal(raw, &stored) // what cannot be read is on, like one that says nothing
	if off := stored.Enabled != nil && !*stored.Enabled; off || !there && c.cfg.Disabled {
		j.set("enabled", false)
	}
}

// attributes goes through the attributes by the table of the type: what is lost
// is noted, or keeps the object from being made.
func (j *job) attributes() {
	known := table(slices.Concat(common(), j.o.typ.attrs()))
	for _, name := range sortedKeys(j.o.attrs) {
		a, ok := known[name]
		value := j.o.attrs[name]
		switch {
		case !ok && isSet(value):
			j.note(shownName(name), "unknown attribute; not imported")
		case ok && a.form != nil && isSet(value) && !a.form(value) && a.stop:
			j.leave("correct it and import again", "%s has an unrecognized format, and omitting it would weaken security", name)
		case ok && a.form != nil && isSet(value) && !a.form(value):
			j.note(name, "unrecognized format; not imported")
		case !ok || a.lost == nil || !a.lost(value):
		case a.stop:
			j.leave(remedies[name], "%s: %s", name, a.why)
		default:
			j.note(name, "%s", a.why)
		}
	}
}

// remedies say what to do about attributes that keep an object from being made.
var remedies = map[string]string{
	"should_delete":        "if it exists in the cluster, run signalbox delete KIND NAME",
	"has_rbac":             "list the allowed credentials in security, remove has_rbac and import again",
	"sec_use_rbac":         "list the allowed credentials in security, remove sec_use_rbac and import again",
	"security_id":          "list the allowed credentials in security, remove security_id and import again",
	"service_whitelist":    "create a channel for each service",
	"gateway_service_list": "create a channel for each service",
}

// check holds a spec to the rules of its kind: what is not good there is left,
// with the faults for its reason.
func (c *converter) check(j *job) {
	raw, err := json.Marshal(j.spec)
	if err != nil {
		j.leave("", "it cannot be encoded as JSON: %v", err)
		return
	}
	spec, err := odb.Decode(j.o.typ.kind, raw)
	if err != nil {
		j.leave("correct it in the file and import again", "the resulting definition is invalid: %s", importer.Reasons(err))
		return
	}
	claimer, ok := spec.(odb.Claimer)
	if !ok {
		return
	}
	for _, claim := range claimer.Claims() {
		if other := c.claims[claim]; other != nil {
			if j.o.typ.family == familyMLLPChannel {
				j.leave("change the port of one of them", "channel %s already listens on its port", other.as)
			}
			j.leave("change the path or method of one of them", "channel %s already handles %s, and routes must be unique; Zato chose by the Accept header or by name order",
				other.as, strings.TrimPrefix(claim, "answers "))
			return
		}
		c.claims[claim] = j
	}
}

// result gathers report and documents.
func (c *converter) result() importer.Result {
	r := importer.Result{Report: importer.Report{Objects: []importer.Object{}, Variables: []importer.Variable{}, Notes: []string{}}}
	made := map[family]bool{}
	for _, j := range c.jobs {
		o := importer.Object{Type: shown(j.o.label()), Name: shownName(j.o.name), Place: place(j.o.file, j.o.line), Outcome: importer.Taken}
		switch {
		case j.left() && j.o.isZatoDefault():
			o.Outcome, o.Reason = importer.Ignored, "Zato creates these objects for its own use"
			r.Report.Counts.Ignored++
		case j.left():
			o.Outcome, o.Reason, o.Remedy = importer.Left, j.reason, j.remedy
			r.Report.Counts.Left++
		default:
			if o.Kind = j.o.typ.kind; j.partOf != nil {
				o.As = j.partOf.as
			} else if o.Kind != "" {
				o.As = j.as
				made[j.o.typ.family] = made[j.o.typ.family] || c.isNew(j)
				r.Documents = append(r.Documents, c.document(j))
			}
			if j.client != "" {
				o.Kind, o.As = kindClient, j.client
			}
			if o.Notes = j.notes; len(o.Notes) > 0 {
				o.Outcome = importer.Changed
				r.Report.Counts.Changed++
				break
			}
			r.Report.Counts.Taken++
		}
		r.Report.Objects = append(r.Report.Objects, o)
	}
	r.Documents = append(r.Documents, c.added...)
	order := odb.KindNames()
	slices.SortStableFunc(r.Documents, func(a, b odb.Document) int {
		return slices.Index(order, a.Kind) - slices.Index(order, b.Kind)
	})
	r.Report.Counts.Objects = len(c.jobs)
	for _, v := range c.vars {
		if !v.of.left() {
			r.Report.Variables = append(r.Report.Variables, v.Variable)
		}
	}
	r.Report.Notes = append(r.Report.Notes, c.notes...)
	r.Report.Notes = append(r.Report.Notes, c.general(made)...)
	return r
}

// document writes a spec as apply takes it.
func (c *converter) document(j *job) odb.Document {
	raw, err := json.Marshal(j.spec)
	if err != nil {
		raw = json.RawMessage("{}") // check has done the same without an error
	}
	return odb.Document{Kind: j.o.typ.kind, Name: j.as, Spec: raw, From: place(j.o.file, j.o.line)}
}

// shownName makes a name fit for a line of the report.
func shownName(name string) string {
	return textlimit.Runes(strings.NewReplacer(markOpen, "{", markClose, "}").Replace(name), 120)
}
