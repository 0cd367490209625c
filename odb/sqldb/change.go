package sqldb

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

// The longest texts of a change set's header, in characters; see the schema.
const (
	maxActor  = 200
	maxSource = 60
	maxAddr   = 200
	maxReason = 1000
)

// checkedChange is a change whose own content is checked: names clean, spec decoded.
type checkedChange struct {
	odb.Change
	spec odb.Spec        // nil of a delete, of a rename that keeps its spec, and of a spec with bindings
	doc  json.RawMessage // canonical form of spec; with bindings, as it was sent
}

// check finds every fault of a change set that shows without the database.
func check(set odb.ChangeSet) ([]checkedChange, error) {
	if len(set.Changes) == 0 {
		return nil, invalidInput("the change set is empty")
	}
	written := 0 // deletes are not limited, so that an oversized cluster can shrink
	for _, c := range set.Changes {
		if c.Op != odb.Delete {
			written++
		}
	}
	if err := odb.CheckCount(written); err != nil {
		return nil, err
	}
	f := faultList{many: len(set.Changes) > 1}
	f.header(set)
	out := make([]checkedChange, len(set.Changes))
	for i, c := range set.Changes {
		out[i] = f.change(c)
	}
	return out, f.faults.Err("", "")
}

func invalidInput(format string, args ...any) error {
	return &odb.Error{Kind: odb.Invalid, Err: fmt.Errorf(format, args...)}
}

// faultList collects faults; when there are many changes, each fault says which
// one it is about.
type faultList struct {
	many   bool
	faults odb.Faults
}

func (f *faultList) add(key, pointer, format string, args ...any) {
	f.report(key, pointer, &message.Notice{Text: fmt.Sprintf(format, args...)})
}

func (f *faultList) report(key, pointer string, n *message.Notice) {
	fault := odb.Fault{Pointer: pointer, Message: n.Text, Cause: n.Cause}
	if f.many {
		fault.Message, fault.Cause = key+": "+n.Text, n.Cause.With("definition", key)
	}
	f.faults = append(f.faults, fault)
}

// addError takes over the faults of what odb found wrong with a change.
func (f *faultList) addError(key string, err error) {
	e, ok := err.(*odb.Error) //nolint:errorlint // odb returns it bare
	if !ok || len(e.Faults) == 0 {
		f.report(key, "", message.Of(err))
		return
	}
	for _, x := range e.Faults {
		f.report(key, x.Pointer, &message.Notice{Text: x.Message, Cause: x.Cause})
	}
}

func (f *faultList) header(set odb.ChangeSet) {
	for _, x := range []struct {
		what, text string
		limit      int
	}{
		{"actor's name", set.Actor.Name, maxActor},
		{"actor's source", set.Actor.Source, maxSource},
		{"actor's address", set.Actor.Addr, maxAddr},
		{"reason", set.Reason, maxReason},
	} {
		if msg := textFault(x.text, x.limit); msg != "" {
			f.faults.Add("", "the %s %s", x.what, msg)
		}
	}
}

// textFault says why a text cannot be stored in every database; empty when it can.
func textFault(text string, limit int) string {
	switch {
	case !utf8.ValidString(text) || strings.ContainsRune(text, 0):
		return "must be valid UTF-8 without NUL characters"
	case utf8.RuneCountInString(text) > limit:
		return fmt.Sprintf("has more than %d characters", limit)
	}
	return ""
}

func (f *faultList) change(c odb.Change) checkedChange {
	c.Name, c.NewName = odb.CleanName(c.Name), odb.CleanName(c.NewName)
	w := checkedChange{Change: c}
	key := c.Key()
	if !slices.Contains([]odb.Op{odb.Create, odb.Update, odb.Rename, odb.Delete}, c.Op) {
		f.add(key, "", "unknown operation %q; use create, update, rename or delete", c.Op)
		return w
	}
	if _, ok := odb.KindNamed(c.Kind); !ok {
		f.addError(key, odb.UnknownKind(c.Kind))
		return w
	}
	f.names(c)
	f.fields(c)
	if c.Op == odb.Delete || c.Spec == nil {
		return w
	}
	if len(odb.Bindings(c.Kind, c.Spec)) > 0 { // needs the database; see applier.bind
		w.doc = c.Spec
		return w
	}
	spec, err := odb.Decode(c.Kind, c.Spec)
	if err != nil {
		f.addError(key, err)
		return w
	}
	w.spec = spec
	if f.clearSecrets(key, spec) {
		return w
	}
	if w.doc, err = odb.EncodeLike(spec, c.Spec); err != nil {
		f.addError(key, err)
	}
	return w
}

// clearSecrets finds secrets that nobody sealed: they must not reach the database.
func (f *faultList) clearSecrets(key string, spec odb.Spec) (found bool) {
	_ = odb.EachSecret(spec, func(pointer string, s *odb.Secret) error { // visit returns no error
		if s.Clear() != "" {
			f.add(key, pointer, "the secret is in plaintext; it must be encrypted before it is stored")
			found = true
		}
		return nil
	})
	return found
}

func (f *faultList) names(c odb.Change) {
	if err := odb.CheckName(c.Name); err != nil {
		f.add(c.Key(), "", "%v", err)
	}
	switch {
	case c.Op != odb.Rename && c.NewName != "":
		f.add(c.Key(), "", "a new name is valid only for rename, not for %s", c.Op)
	case c.Op == odb.Rename && c.NewName == c.Name:
		f.add(c.Key(), "", "the new name is the same as the old name")
	case c.Op == odb.Rename:
		if err := odb.CheckName(c.NewName); err != nil {
			f.add(c.Key(), "", "new name: %v", err)
		}
	}
}

func (f *faultList) fields(c odb.Change) {
	switch {
	case c.Op == odb.Create && c.Base != 0:
		f.add(c.Key(), "", "create does not accept a base version; use update to change an existing definition")
	case c.Op != odb.Create && c.Base <= 0:
		f.add(c.Key(), "", "%s requires a base version", c.Op)
	}
	switch {
	case c.Op == odb.Delete && c.Spec != nil:
		f.add(c.Key(), "", "delete does not accept a spec")
	case (c.Op == odb.Create || c.Op == odb.Update) && c.Spec == nil:
		f.add(c.Key(), "", "the spec is missing")
	}
	switch {
	case c.Op != odb.Create && c.ID != "":
		f.add(c.Key(), "", "an ID is valid only for create, not for %s", c.Op)
	case c.ID != "" && !odb.IsID(c.ID):
		f.add(c.Key(), "", "invalid ID %q", c.ID)
	}
}
