package all_test

import (
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/internal/connector/all"
	"signalbox.internal/odb"
)

// The test is here because this package declares the fields of all protocols.
func TestEveryFieldIsClassified(t *testing.T) {
	t.Parallel()
	if err := all.Declare(); err != nil {
		t.Fatal(err)
	}
	classes := map[string]odb.FieldClass{}
	var check func(at string, fields []odb.Field)
	check = func(at string, fields []odb.Field) {
		for _, f := range fields {
			name := at + "." + f.Name
			classes[name] = f.Class
			switch {
			case f.Type == odb.TypeObject:
				check(name, f.Fields)
			case !slices.Contains([]odb.FieldClass{odb.ClassPortable, odb.ClassSite, odb.ClassRuntime}, f.Class):
				t.Errorf(`%s needs the tag class:"portable", or class:"site" if test and production would have different values`, name)
			case f.Type == odb.TypeSecret && f.Class != odb.ClassSite:
				t.Errorf("%s is a secret, so its class must be site", name)
			case f.Class == odb.ClassRuntime && (strings.Contains(at, ".") || f.Type == odb.TypeMap):
				t.Errorf("%s: a run-time field must not be nested or a map", name)
			case f.With != "" && !slices.ContainsFunc(fields, func(o odb.Field) bool { return o.Name == f.With && o.Class == f.Class }):
				t.Errorf("%s: with must name a field of the same object and class", name)
			case f.Item != nil && (f.Item.Type == odb.TypeSecret || slices.ContainsFunc(f.Item.Fields, needsOwnValue)):
				t.Errorf("%s: a list is merged as one value, so its items cannot have secrets or references that can be renamed", name)
			}
		}
	}
	for _, kind := range odb.Kinds() {
		check(kind.Name, odb.Fields(kind.New()))
	}
	for name := range strings.FieldsSeq(`outgoing.sftp.folder outgoing.ftp.folder outgoing.smb.share outgoing.s3.prefix outgoing.modbus.unit
		outgoing.query outgoing.tls.skip_verify outgoing.tls.mode outgoing.enabled outgoing.opcua.fingerprint channel.allow_ips
		channel.tcp.client_ca security.authority security.revoked security.enabled`) {
		if classes[name] != odb.ClassSite {
			t.Errorf("%s has the class %q, want site", name, classes[name])
		}
	}
	settings := strings.Fields("variable certificate balancer monitoring notifier redis alert backup identity tunnel")
	for name, class := range classes {
		if kind, _, _ := strings.Cut(name, "."); class == odb.ClassPortable && slices.Contains(settings, kind) {
			t.Errorf("%s is portable, so merges would create definitions of this kind unasked", name)
		}
	}
}

func needsOwnValue(f odb.Field) bool {
	return f.Type == odb.TypeSecret || f.Credentials || f.Ref != "" && f.Ref != "service"
}
