package acme

import (
	"maps"
	"slices"
	"strings"

	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

// addressProfile is the only profile in which Let's Encrypt accepts IP addresses.
const addressProfile = "shortlived"

var (
	unknownProfile = message.Template{
		Code: "acme_profile_unknown",
		Text: "the CA does not offer the profile {profile}; choose one of {offered}, or remove the profile",
	}
	noProfiles = message.Template{
		Code: "acme_no_profiles",
		Text: "the CA offers no profiles; remove the profile {profile}",
	}
)

// chooseProfile returns the profile of an order, or "" for the CA's default. offered is from the CA's directory.
func chooseProfile(rules *odb.ACMERules, offered map[string]any) (string, error) {
	names := slices.Sorted(maps.Keys(offered))
	isAddress := func(host string) bool { return identifierOf(host).Type == "ip" }
	switch {
	case rules.Profile == "" && slices.ContainsFunc(rules.Hosts, isAddress) && slices.Contains(names, addressProfile):
		return addressProfile, nil
	case rules.Profile == "" || slices.Contains(names, rules.Profile):
		return rules.Profile, nil
	case len(names) == 0:
		return "", noProfiles.New("profile", printable(rules.Profile))
	}
	return "", unknownProfile.New("profile", printable(rules.Profile), "offered", printable(strings.Join(names, ", ")))
}
