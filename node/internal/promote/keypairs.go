package promote

import (
	"bytes"
	"cmp"
	"crypto/x509"
	"encoding/json"
	"slices"

	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/keypair"
	"signalbox.internal/odb/message"
)

// Mismatch is a certificate whose definition has a private key that does not belong to it.
type Mismatch struct {
	Kind, Name string
	Cert, Key  string // pointers to the two fields

	ref             string // of a key outside the ODB
	public, private string
}

var (
	keyMismatch = message.Template{
		Code: "key_pair_mismatch",
		Text: "{kind}/{name}/{place}: the certificate does not match the private key in the field {subject}; set both together",
	}
	keyFileMismatch = message.Template{
		Code: "key_pair_mismatch_on_node",
		Text: "{kind}/{name}/{place}: the certificate does not match the private key that this node reads from {ref}, and is unusable until that key is replaced",
	}
)

// Notice describes the mismatch.
func (m Mismatch) Notice() promotionapi.MergeNotice {
	item := m.Kind + "/" + m.Name + "/" + merge.FieldName(m.Cert)
	n := keyMismatch.New("place", merge.FieldName(m.Cert), "subject", merge.FieldName(m.Key), "kind", m.Kind, "name", m.Name)
	if m.ref != "" {
		n = keyFileMismatch.New("place", merge.FieldName(m.Cert), "ref", m.ref, "kind", m.Kind, "name", m.Name)
	}
	return promotionapi.MergeNotice{Code: projectapi.FaultKeyMismatch, Item: item, Message: n.Text, Cause: n.Cause}
}

// Mismatches checks every certificate and key pair of a spec in its stored form. It skips keys that cannot be read.
func (s Secrets) Mismatches(kind, name string, stored json.RawMessage) (all []Mismatch) {
	if !bytes.Contains(stored, []byte(`"ref"`)) { // it has no secret
		return nil
	}
	spec, err := odb.Decode(kind, odb.PlainSpec(kind, stored))
	if err != nil {
		return nil
	}
	values := odb.ValuesOf(spec)
	eachKeyPair(odb.Fields(spec), "", func(cert, key string) {
		m, secret := Mismatch{Kind: kind, Name: name, Cert: cert, Key: key}, values[key].Secret
		if json.Unmarshal([]byte(values[cert].JSON), &m.public) != nil {
			return
		}
		if secret.IsOutside() {
			m.ref = secret.Ref()
		}
		m.private, err = s.Open(kind, name, key, secret)
		if err == nil && isMismatch(kind, m.public, m.private) {
			all = append(all, m)
		}
	})
	return all
}

// NewMismatches returns the mismatches that changes introduce, also through variables. It omits those that
// are already stored, and keys in files or environment variables, which can differ between nodes and
// can be replaced afterward.
func (s Secrets) NewMismatches(current *odb.Snapshot, changes []odb.Change) (all []Mismatch) {
	for _, c := range slices.Concat(changes, VariableUsers(current, changes)) {
		for _, m := range s.Mismatches(c.Kind, cmp.Or(c.NewName, c.Name), c.Spec) {
			if m.ref == "" && (c.Op == odb.Create || !s.isStored(current, c.Name, m)) {
				all = append(all, m)
			}
		}
	}
	return all
}

// isStored compares plaintext, because renames and key rotations change the ciphertext.
func (s Secrets) isStored(current *odb.Snapshot, name string, m Mismatch) bool {
	before, _ := current.Get(m.Kind, name)
	m.Name = name
	return slices.Contains(s.Mismatches(m.Kind, name, before.Spec), m)
}

// VariableUsers returns the updates that the ODB adds to changes of variables.
func VariableUsers(current *odb.Snapshot, changes []odb.Change) []odb.Change {
	var variables []odb.Document
	changed := map[string]bool{}
	for _, c := range changes {
		changed[c.Key()] = true
		if c.Kind == odb.KindVariable && c.Op != odb.Delete && c.Spec != nil {
			variables = append(variables, odb.Document{Kind: c.Kind, Name: c.Name, Spec: c.Spec})
		}
	}
	if len(variables) == 0 {
		return nil
	}
	planned, _ := odb.NewPlan(odb.PlanInput{Current: current, Documents: variables}) //nolint:errcheck // the ODB rejects an invalid value
	return slices.DeleteFunc(odb.Changes(planned), func(c odb.Change) bool { return changed[c.Key()] })
}

func eachKeyPair(fields []odb.Field, at string, visit func(cert, key string)) {
	for i := range fields {
		if f := &fields[i]; f.Type == odb.TypeObject {
			eachKeyPair(f.Fields, at+"/"+f.Name, visit)
		} else if f.Type == odb.TypeSecret && f.With != "" {
			visit(at+"/"+f.With, at+"/"+f.Name)
		}
	}
}

// isMismatch is false if neither text can be parsed; the node reports that when it activates the definition.
func isMismatch(kind, public, private string) bool {
	certs, _ := keypair.Read([]byte(public)) //nolint:errcheck // unreadable text has no certificates
	keys, _ := keypair.Read([]byte(private)) //nolint:errcheck // unreadable text has no keys
	if len(certs.Certificates)+len(keys.Keys) == 0 {
		return false
	}
	// A client certificate can be stored with its key, with only the chain in the certificate's field.
	hasLeaf := slices.ContainsFunc(certs.Certificates, func(c *x509.Certificate) bool { return !c.IsCA })
	if hasLeaf || kind == "certificate" {
		keys.Certificates = nil
	}
	_, err := certs.And(keys).Pair()
	return err != nil
}
