package reference

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/internal/connector/all"
	"signalbox.internal/odb"
)

// formSchema has the keywords of a schema that decide what a form offers.
type formSchema struct {
	Properties map[string]formSchema `json:"properties"`
	Items      *formSchema           `json:"items"`
	Enum       []string              `json:"enum"`
	Ref        string                `json:"x-ref"`
	RefTypes   map[string][]string   `json:"x-ref-types"`
	Beside     string                `json:"x-beside"`
	Show       struct {
		In  []string `json:"in"`
		Not bool     `json:"not"`
	} `json:"x-show"`
}

func formSchemas(t *testing.T) map[string]formSchema {
	t.Helper()
	if err := all.Declare(); err != nil {
		t.Fatal(err)
	}
	byKind := map[string]any{}
	for _, k := range odb.Kinds() {
		byKind[k.Name] = odb.Schema(k)
	}
	data, err := json.Marshal(byKind)
	if err != nil {
		t.Fatal(err)
	}
	var schemas map[string]formSchema
	if err := json.Unmarshal(data, &schemas); err != nil {
		t.Fatal(err)
	}
	return schemas
}

func TestFormTagsNameWhatExists(t *testing.T) {
	schemas := formSchemas(t)
	var walk func(path string, s formSchema)
	walk = func(path string, s formSchema) {
		for _, types := range s.RefTypes {
			for _, name := range types {
				if !slices.Contains(schemas[s.Ref].Properties["type"].Enum, name) {
					t.Errorf("%s: %s has no type %q", path, s.Ref, name)
				}
			}
		}
		if s.Items != nil {
			walk(path, *s.Items)
		}
		for name, field := range s.Properties {
			if _, ok := s.Properties[field.Beside]; field.Beside != "" && !ok {
				t.Errorf("%s.%s: there is no field %s to stand beside", path, name, field.Beside)
			}
			walk(path+"."+name, field)
		}
	}
	for kind, schema := range schemas {
		walk(kind, schema)
	}
}

func TestFormsOfferSuitableDefinitions(t *testing.T) {
	schemas := formSchemas(t)
	for name, c := range map[string]struct{ kind, field, own, want string }{
		"mail notifier":  {"notifier", "connection", "*", "smtp"},
		"backup":         {"backup", "connection", "*", "sftp,folder,ftp,s3,smb"},
		"Modbus channel": {"channel", "connection", "modbus", "modbus"},
		"mail login":     {"outgoing", "security", "imap", "oauth2"},
	} {
		if got := strings.Join(schemas[c.kind].Properties[c.field].RefTypes[c.own], ","); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
	offered := schemas["channel"].Properties["connection"].RefTypes
	for _, f := range formFields(t) {
		for _, transport := range f.WhenIn {
			if f.path == "channel.connection" && len(offered[transport]) == 0 {
				t.Errorf("a %s channel is offered no connection", transport)
			}
		}
	}
	if show := schemas["channel"].Properties["body"].Show; !show.Not || !slices.Equal(show.In, []string{"modbus", "opcua"}) {
		t.Errorf("the body format is shown for %+v, want all but modbus and opcua", show)
	}
}
