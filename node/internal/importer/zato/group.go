package zato

import (
	"slices"
	"strings"

	"signalbox.internal/node/internal/importer"
)

// noSecurity are the words for no credential at all.
func noSecurity(name string) bool {
	return slices.Contains([]string{"", "zato-no-security", "zato_none", "none", "null"}, strings.ToLower(name))
}

// byRBAC is the word that leaves it to roles who may call.
const byRBAC = "ZATO_SEC_USE_RBAC"

// groupAttributes says what becomes of the attributes of groups of credentials.
func groupAttributes() []attribute {
	return slices.Concat(
		formed(isTexts, mapped("security of the channels that reference the group", "members")),
		noted(isSet, "group quotas are not supported", "quota_tier"),
		harmless("internal Zato ID or metadata", "group_id", "member_count", "type", "group_type"),
	)
}

// group finds the members of a group. It becomes no definition: the channels that
// name it name its members.
func (c *converter) group(j *job) {
	if j.spec["enabled"] == false {
		j.leave("", "it is inactive, so it grants no access")
		return
	}
	for _, name := range texts(j.o.attrs["members"]) {
		member := c.find(familySecurity, name)
		switch {
		case member == nil && c.credential(name) != "":
			member = &job{as: c.credential(name)}
		case member == nil:
			j.note("members", "%s is not in the files or the cluster", shownName(name))
			continue
		case member.left():
			j.note("members", "%s was skipped", shownName(name))
			continue
		case member.spec["type"] == "ntlm":
			j.note("members", "%s is for NTLM, which only outgoing connections support", shownName(name))
			continue
		}
		j.members = append(j.members, member)
	}
	if len(j.members) == 0 {
		j.leave("", "none of its members are available")
		return
	}
	j.note("", "groups are not imported as definitions; channels that reference the group list its members instead")
}

// credential returns the name of a credential of the cluster that is meant by a
// name that is not in the files; empty when there is none.
func (c *converter) credential(name string) string {
	clean := importer.CleanName(name)
	if clean == "" || !c.exists("security", clean) {
		return ""
	}
	return clean
}
