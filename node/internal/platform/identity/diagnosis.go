package identity

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"signalbox.internal/node/api/base"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

// maxDetail limits a text from a provider, in bytes.
const maxDetail = 2000

// detailedError adds a text that only administrators may read to an error.
type detailedError struct {
	error
	detail string
}

func (e *detailedError) Unwrap() error { return e.error }

func withDetail(err error, detail string) error {
	if detail == "" {
		return err
	}
	return &detailedError{err, textlimit.Prefix(detail, maxDetail)}
}

// Explain returns the text of an error with the details that are not for anonymous callers, such as the provider's
// own description. It contains no secret.
func Explain(err error) string {
	if detailed, ok := errors.AsType[*detailedError](err); ok {
		return err.Error() + ": " + detailed.detail
	}
	return err.Error()
}

// ExplainNoRole tells an administrator why a user has no role.
func ExplainNoRole(p Provider, user User) string {
	for _, group := range user.Groups {
		last := group.Name[strings.LastIndexAny(group.Name, `/\`)+1:]
		for key := range p.Roles {
			if strings.EqualFold(key, last) || strings.EqualFold(key, group.Name) {
				return fmt.Sprintf("the provider sent the group %.200q, but roles has %q; they must match exactly", group.Name, key)
			}
		}
	}
	switch {
	case len(user.Groups) > 0:
		return "none of the user's groups is in roles"
	case p.Type == odb.IdentityLDAP:
		return "the directory returned no groups; check group_base and group_filter"
	case user.hasGroupsClaim:
		return fmt.Sprintf("the claim %q contains no group names", p.GroupsClaim)
	}
	return fmt.Sprintf("the provider sent no claim %q; have it send the groups, or check groups_claim and scopes", p.GroupsClaim)
}

// describe lists the claims by name.
func (c claims) describe(source string) (all []base.IdentityClaim) {
	for _, name := range slices.Sorted(maps.Keys(c)) {
		if name == "_claim_sources" { // can contain access tokens
			continue
		}
		value, isText := c[name].(string)
		if !isText {
			encoded, _ := json.Marshal(c[name]) // it was decoded from JSON
			value = string(encoded)
		}
		all = append(all, base.IdentityClaim{Source: source, Name: name, Value: value})
	}
	return all
}
