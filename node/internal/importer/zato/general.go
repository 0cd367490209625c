package zato

import (
	"fmt"
	"slices"
)

// general returns the differences that apply to all objects of a type. made has the types with new definitions,
// so importing again does not repeat them.
func (c *converter) general(made map[family]bool) []string {
	var out []string
	if made[familyChannel] && c.cfg.Code != nil {
		out = append(out, "Channels: the most specific path matches, not the first channel by name. {name} matches one segment.",
			authorizationNote(c.cfg.Code.Authorization))
	} else if made[familyChannel] {
		out = append(out,
			"Channels: for parameters with the same name, the path takes precedence over the body, and the body over the query. In Zato, the query and path take precedence over the body.",
			"Channels: the most specific path matches, not the first channel by name. {name} matches one segment.",
			"Channels: a body whose Content-Type does not match the channel is rejected with 415. Set body=auto or body=text to accept more types.")
	}
	switch {
	case made[familyChannel] && c.unsaid[familyChannel] && c.cfg.Disabled:
		out = append(out, "Channels: the files do not record which channels are disabled (4.x exports never do). New channels are disabled; enable each one you need with: signalbox set channel NAME enabled=true")
	case made[familyChannel] && c.unsaid[familyChannel]:
		out = append(out, "Channels: the files do not record which channels are disabled (4.x exports never do). New channels are ENABLED, including those that were disabled in Zato. Import with --disabled to enable them one by one.")
	}
	if made[familyChannel] && c.cfg.Current == nil {
		out = append(out, "Channels: services and credentials that the files reference but do not define were not checked against a cluster.")
	}
	if c.anyLacks("timeout", familyREST) {
		out = append(out, "Outgoing REST: the default timeout is 30 s. In Zato it is 10 s or 60 s, depending on the version.")
	}
	if made[familyREST] {
		out = append(out, "Outgoing REST: the server's certificate is verified unless the file sets tls_verify: false.", throttlingNote)
	}
	if made[familyREST] && c.cfg.Code != nil {
		out = append(out, "Outgoing REST: a circuit breaker pauses calls after repeated failures. Set breaker.failures=0 to disable it.")
	} else if made[familyREST] {
		out = append(out, "Outgoing REST: a failed call is retried twice when that is safe, and a circuit breaker pauses calls after repeated failures. Set retries=0 breaker.failures=0 to disable both.")
	}
	if c.anyLacks("allow", familyREST, familySQL) {
		out = append(out, "Outgoing: private and loopback addresses are blocked unless the connection allows them. For hosts in your own networks, import again with --allow NETWORK.")
	}
	if made[familyJob] {
		out = append(out, c.generalJobs()...)
	}
	for _, name := range sortedKeys(c.cfg.Services) {
		if !c.used[name] {
			out = append(out, fmt.Sprintf("Nothing in the files calls the mapped service %q.", shownName(name)))
		}
	}
	return out
}

// anyLacks reports whether a new object of the families has no value for a field.
func (c *converter) anyLacks(field string, families ...family) bool {
	return slices.ContainsFunc(c.jobs, func(j *job) bool {
		return !j.left() && c.isNew(j) && slices.Contains(families, j.o.typ.family) && j.spec[field] == nil
	})
}

func authorizationNote(passed bool) string {
	if passed {
		return "Channels: the code reads the Authorization header, so its channels have pass_authorization=true."
	}
	return "Channels: services do not receive the Authorization header unless their channel has pass_authorization=true."
}

const throttlingNote = "Outgoing REST: after a 429 response, calls through a new connection wait, or fail with outgoing_throttled. Set wait_throttled=false if a service handles that status itself."
