package generate

import (
	"slices"
	"testing"

	"signalbox.internal/node/internal/integration/model"
)

func TestRecipientOutsideOfGroup(t *testing.T) {
	const byOwner = "{group: {by: owner}}"
	lookup := func(field string) string {
		return "{name: user, lookup: {table: {connection: c, driver: sqlite, table: t, match: {id: " + field + "}}}}"
	}
	for _, c := range []struct{ steps, recipients, want string }{
		{"{group: {}}", "to: '{owner}'", "targets.0.mail.to"},
		{"{group: {by: task}}", "to: '{owner}@example.com'", "targets.0.mail.to"},
		{byOwner, "to: '{owner}', cc: '{task}'", "targets.0.mail.cc"},
		{byOwner + ", {name: a, compute: {op: lower, args: task}}", "to: '{$a}'", "targets.0.mail.to"},
		{byOwner + ", " + lookup("task"), "to: '{$user.mail}'", "targets.0.mail.to"},
		{lookup("owner") + ", " + byOwner, "to: '{$user.mail}'", ""},
		{byOwner, "to: '{owner}', cc: '{$meta.sender}'", ""},
		{"{group: {}}", "to: a@example.com", ""},
		{"", "to: '{owner}'", ""},
	} {
		text := "source: {channel: {transport: imap}, fields: [owner, task]}\nsteps: [" + c.steps + "]\ntargets: [{mail: {" + c.recipients + "}}]"
		problems, got := Validate(mustParse(t, text)), ""
		if i := slices.IndexFunc(problems, func(p model.Problem) bool { return p.Code == "group_recipient" && p.Warning }); i >= 0 {
			got = problems[i].At
		}
		if got != c.want {
			t.Errorf("%s, %s: got a warning at %q, want %q", c.steps, c.recipients, got, c.want)
		}
	}
}
