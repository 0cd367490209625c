package zato

import (
	"slices"
	"strings"
)

// isZatoService reports whether a service is part of Zato.
func isZatoService(name string) bool {
	return slices.ContainsFunc([]string{"zato.", "pub.zato.", "pub.helpers.", "pubsub.rest."}, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}

// isZatoDefault reports whether Zato has created the object for its own use. If such an object
// cannot be imported, nothing is missing.
func (o *object) isZatoDefault() bool {
	const ideRole = "IDE Publishers"
	name := o.first("name")
	switch o.section {
	case "rbac_role":
		return name == "Root" || name == ideRole
	case "rbac_permission":
		return slices.Contains([]string{"Create", "Read", "Update", "Delete"}, name)
	case "rbac_client_role", "rbac_role_permission":
		return o.first("role_name") == ideRole || strings.Contains(name, ":::"+ideRole) || strings.HasPrefix(name, ideRole+":::")
	}
	ownName := isZatoService(name) || strings.HasPrefix(name, "admin.") || strings.HasPrefix(o.first("url_path"), "/zato/")
	return isTrue(o.attrs["is_internal"]) || ownName && isZatoService(o.first("service", "service_name"))
}
