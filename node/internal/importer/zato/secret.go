package zato

import (
	"encoding/json"
	"regexp"
	"strings"

	"signalbox.internal/node/internal/importer"
	"signalbox.internal/odb/shellword"
)

// secret moves a secret into a field. attrs are the attributes that may have it; a
// secret that the file does not have, or has in a form that only Zato can read,
// stays what the cluster has, or becomes a reference to a variable that is to be set.
func (c *converter) secret(j *job, field string, attrs ...string) {
	attr := attrs[0]
	for _, a := range attrs {
		if isSet(j.o.attrs[a]) {
			attr = a
			break
		}
	}
	value := j.o.attrs[attr]
	if name, ok := c.variableOf(value); ok {
		c.refer(j, field, name, "the file reads it from this variable")
		return
	}
	text := scalarText(value)
	switch why := missing(text); {
	case why != "":
		c.keep(j, attr, field, why)
	case c.cfg.References:
		c.refer(j, field, c.freshVariable(j, field), "the file has it in plaintext, and plaintext secrets are not written to files")
		j.note(attr, "read from a variable instead of being written in plaintext")
	default:
		j.set(field, text)
		if strings.HasPrefix(text, "$") {
			j.note(attr, "starts with $, but no such environment variable is set; the value is used literally")
		}
	}
}

var (
	placeholderForm = regexp.MustCompile(`^(@@.*@@|\{\{.*\}\}|<[^<>]*>|%%.*%%)$`)
	maskForm        = regexp.MustCompile(`^[*•x.]{3,}$`)
)

// missing says why a text is no secret; empty when it is one.
func missing(text string) string {
	switch {
	case strings.TrimSpace(text) == "":
		return "the file does not contain it"
	case maskForm.MatchString(text), placeholderForm.MatchString(text):
		return "the file contains only a placeholder"
	case strings.HasPrefix(text, "Zato_Enmasse_Env."), strings.HasPrefix(text, "ZatoEnmasseEnv."):
		return "the file references an invalid variable name"
	case strings.ContainsAny(text, markOpen+markClose):
		return "the file combines a variable with text, which a reference does not support"
	case strings.HasPrefix(text, "zato+secret://"), strings.HasPrefix(text, "zato.secret."), strings.HasPrefix(text, "gAAAAA"):
		return "the value is encrypted for a Zato server"
	}
	return ""
}

// keep leaves a secret as the cluster has it, or refers to a variable.
func (c *converter) keep(j *job, attr, field, why string) {
	var stored map[string]json.RawMessage
	var ref struct {
		Ref string `json:"ref"`
	}
	raw := c.current[j.o.typ.kind+"/"+j.as]
	for name := range strings.SplitSeq(field, ".") {
		stored = nil
		_ = json.Unmarshal(raw, &stored) // a missing field leaves nothing to decode
		raw = stored[name]
	}
	if json.Unmarshal(raw, &ref) == nil && ref.Ref != "" && !strings.HasPrefix(ref.Ref, "env:") {
		j.set(field, map[string]any{"ref": ref.Ref})
		j.note(attr, "%s; the existing value is kept", why)
		return
	}
	name := c.freshVariable(j, field)
	if stored, ok := strings.CutPrefix(ref.Ref, "env:"); ok {
		name = stored
	}
	c.refer(j, field, name, why)
	j.note(attr, "%s; set it with: signalbox set %s %s %s=-", why, j.o.typ.kind, shellword.Quote(j.as), field)
}

// retain starts an object of settings from the cluster's, because it holds what the files lack and
// an administrator has added, such as a host key or a WSDL.
func (c *converter) retain(j *job, field string) {
	var stored map[string]any
	if json.Unmarshal(c.current[j.o.typ.kind+"/"+j.as], &stored) == nil && stored[field] != nil {
		j.set(field, stored[field])
	}
}

// refer makes a field a reference to a variable.
func (c *converter) refer(j *job, field, variable, why string) {
	j.set(field, map[string]any{"ref": "env:" + variable})
	c.vars = append(c.vars, need{importer.Variable{Name: variable, Kind: j.o.typ.kind, As: j.as, Field: field, Why: why}, j})
}

// freshVariable names a variable after a definition.
func (c *converter) freshVariable(j *job, field string) string {
	var b strings.Builder
	for _, r := range strings.ToUpper("zato_" + j.o.typ.kind + "_" + j.as + "_" + field) {
		if r < 'A' && (r < '0' || r > '9') || r > 'Z' {
			r = '_'
		}
		b.WriteRune(r)
	}
	name := b.String()
	if c.made[name] {
		name += "_" + strings.ToUpper(importer.Digest(j.as))
	}
	c.made[name] = true
	return name
}
