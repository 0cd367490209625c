package rehearsal

import (
	"bytes"
	"context"
	"strings"

	"signalbox.internal/node/internal/ops/deployplan"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Services describes the services that the node runs; *service.Registry implements it.
type Services interface {
	Get(name string) (service.Info, bool)
	// Uses lists what the code of a service names. It returns false if that is unknown.
	Uses(name string) ([]service.Use, bool)
}

// Packages returns the code of deployed packages; *deploy.Deployer implements it.
type Packages interface {
	Source(ctx context.Context, hash string) (deploy.Source, error)
}

// edges maps the key of a definition to those of other definitions.
type edges map[string][]string

// reach returns the keys in start and all keys that they lead to.
func (e edges) reach(start ...string) map[string]bool {
	seen := map[string]bool{}
	for queue := append([]string{}, start...); len(queue) > 0; queue = queue[1:] {
		if key := queue[0]; !seen[key] {
			seen[key] = true
			queue = append(queue, e[key]...)
		}
	}
	return seen
}

// dependencies says which definitions use which, in the current or the proposed version.
type dependencies struct {
	uses          edges // by the user
	users         edges // the reverse of uses
	possibleUsers edges // users, and the services that may use a changed definition
	changed       []string
}

// newDependencies reads the references of both configurations, and what the code of both versions names.
// changed has the keys of the changed definitions.
func newDependencies(ctx context.Context, cfg Config, p Proposal, after *odb.Snapshot, changed []string) *dependencies {
	d := &dependencies{uses: edges{}, users: edges{}, possibleUsers: edges{}, changed: changed}
	d.addReferences(p.Before)
	d.addReferences(after)
	builtin := service.Builtin().Package()
	mentioned := map[string][]string{} // by hash
	for _, s := range odb.Each[*odb.ServiceSpec](p.Before) {
		info, _ := cfg.Services.Get(s.Name)
		uses, known := cfg.Services.Uses(s.Name)
		switch {
		case s.S.Engine == "go" && info.Package == builtin: // these use no definitions
		case !known:
			d.addPossible(s.Key(), d.codeKeys())
		case len(uses) == 0: // also if its declaration was not recognized
			if _, done := mentioned[s.S.Hash]; !done {
				mentioned[s.S.Hash] = d.mentionedIn(ctx, cfg.Packages, s.S.Hash, p.Before)
			}
			d.addPossible(s.Key(), mentioned[s.S.Hash])
		default:
			d.addUses(s.Key(), outgoing.Resolve(p.Before, info.Spec, uses))
		}
	}
	for _, pkg := range p.Checked {
		for _, s := range pkg.Services {
			d.addUses(kindService+"/"+s.Name, outgoing.Resolve(after, s.Spec, s.Uses))
		}
	}
	return d
}

func (d *dependencies) add(user, used string) {
	d.uses[user] = append(d.uses[user], used)
	d.users[used] = append(d.users[used], user)
	d.possibleUsers[used] = append(d.possibleUsers[used], user)
}

func (d *dependencies) addPossible(user string, used []string) {
	for _, key := range used {
		d.possibleUsers[key] = append(d.possibleUsers[key], user)
	}
}

func (d *dependencies) addReferences(snap *odb.Snapshot) {
	for _, def := range odb.Each[odb.Spec](snap) {
		for _, ref := range odb.Refs(def.S) {
			if ref.Kind != kindJob { // a job that follows another one has its own input
				d.add(def.Key(), ref.Kind+"/"+ref.Name)
			}
		}
	}
}

// addUses adds what the code of a service names. A name that is computed at run time can be any of its kind,
// and a service with such a name can use anything.
func (d *dependencies) addUses(user string, uses []service.Use) {
	for _, u := range uses {
		kind := deployplan.DefinitionKind(u)
		switch {
		case u.Name != "":
			d.add(user, kind+"/"+u.Name)
		case kind == kindService:
			d.addPossible(user, d.codeKeys())
		default:
			d.addPossible(user, keysOfKind(d.changed, kind))
		}
	}
}

// codeKeys returns the changed definitions that code can use.
func (d *dependencies) codeKeys() (keys []string) {
	for _, kind := range []string{kindService, kindOutgoing, "dictionary", "cache", odb.KindVariable, odb.KindSecret} {
		keys = append(keys, keysOfKind(d.changed, kind)...)
	}
	return keys
}

// mentionedIn returns the changed definitions whose names are quoted in the code of a package. Its own
// services are omitted, because they change together.
func (d *dependencies) mentionedIn(ctx context.Context, packages Packages, hash string, snap *odb.Snapshot) (keys []string) {
	src, err := packages.Source(ctx, hash)
	if err != nil {
		return d.codeKeys()
	}
	for _, key := range d.codeKeys() {
		kind, name, _ := strings.Cut(key, "/")
		spec, isService := odb.Find[*odb.ServiceSpec](snap, kind, name)
		if (!isService || spec.Hash != hash) && quotes(src, name) {
			keys = append(keys, key)
		}
	}
	return keys
}

func quotes(src deploy.Source, name string) bool {
	for _, text := range src.Files {
		for _, quote := range []string{`"`, "'", "`"} {
			if bytes.Contains(text, []byte(quote+name+quote)) {
				return true
			}
		}
	}
	return false
}

func keysOfKind(keys []string, kind string) (found []string) {
	for _, key := range keys {
		if strings.HasPrefix(key, kind+"/") {
			found = append(found, key)
		}
	}
	return found
}
