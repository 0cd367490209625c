package zato_test

import (
	"strings"
	"testing"

	"signalbox.internal/node/internal/importer/zato"
	"signalbox.internal/odb"
)

// exported is what the exporter of 4.x writes: no token, options as a list of lines,
// and no word on which channels are on.
const exported = `
security:
  - name: maps
    type: bearer_token
    username: maps
    is_static_token: true
    static_header: X-Maps
    static_prefix: Token
  - name: headed
    type: bearer_token
    static_header: Authorization
outgoing_rest:
  - {name: maps, host: "https://maps.example", security: maps}
  - {name: headed, host: "https://headed.example", security: headed}
  - {name: odd, host: "https://odd.example", security: [maps], max_retries: often}
sql:
  - name: ledger
    type: postgresql
    host: db.example
    db_name: ledger
    username: app
    pool_size: many
    extra: [sslmode=verify-full, "application_name=zato", {connect_timeout: 7}]
channel_rest:
  - {name: shop, service: s, url_path: /shop}
  - {name: closed, service: s, url_path: /closed}
  - {name: new, service: s, url_path: /new, is_active: true}
  - {name: listed, service: s, url_path: /listed, security: [maps]}
`

func TestExportsOf4x(t *testing.T) {
	t.Parallel()
	current := append(services("s"), odb.Definition{Kind: "channel", Name: "closed", Spec: []byte(`{"path":"/closed","service":"s","enabled":false}`)})
	for disabled, want := range map[bool]string{false: "", true: "\n  enabled: false"} {
		in := &zato.Input{}
		if err := in.Read("e.yaml", []byte(exported), open); err != nil {
			t.Fatal(err)
		}
		result, err := zato.Convert(in, zato.Config{Current: current, Disabled: disabled})
		if err != nil {
			t.Fatal(err)
		}
		got := golden(t, result)
		for _, part := range []string{
			"is security/maps\n    static_token: the file does not contain it; set it with: signalbox set security maps key=-",
			"taken outgoing_rest \"maps\"", "taken outgoing_rest \"headed\"",
			"left outgoing_rest \"odd\"", "security has an unrecognized format, and omitting it would weaken security",
			"left channel_rest \"listed\"", "pool_size: unrecognized format; not imported",
			"header: X-Maps", "prefix: Token", "sslmode: verify-full", "application_name: zato", "connect_timeout: 7s",
			"name: closed\nspec:\n  enabled: false", "name: new\nspec:\n  method: ANY", "name: shop\nspec:" + want,
			"note: Channels: the files do not record which channels are disabled",
		} {
			if !strings.Contains(got, part) {
				t.Errorf("disabled %t: there is no %q in\n%s", disabled, part, got)
			}
		}
	}
}
