package merge

import "signalbox.internal/odb"

// IsProtected reports whether a kind confers or protects administrative power.
func IsProtected(kind string) bool { return kind == "backup" || kind == "identity" || kind == "tunnel" }

// Protected maps the key of everything that a definition of such a kind refers to, directly or
// not, to the key of that definition.
func Protected(snap *odb.Snapshot) map[string]string {
	users := map[string]string{}
	for d := range snap.All() {
		if IsProtected(d.Kind) {
			addUsed(users, snap, d.Kind, d.Name, d.Key())
		}
	}
	return users
}

func addUsed(users map[string]string, snap *odb.Snapshot, kind, name, user string) {
	spec, ok := odb.Find[odb.Spec](snap, kind, name)
	if !ok {
		return
	}
	for _, ref := range odb.Refs(spec) {
		if key := ref.Kind + "/" + ref.Name; users[key] == "" {
			users[key] = user
			addUsed(users, snap, ref.Kind, ref.Name, user)
		}
	}
}
