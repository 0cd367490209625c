package zato_test

import (
	"testing"

	"signalbox.internal/node/internal/connector/all"
	"signalbox.internal/node/internal/importer/zato"
)

func TestMain(m *testing.M) {
	if err := all.Declare(); err != nil {
		panic(err)
	}
	m.Run()
}

func TestWindowsSystemsAndPasswordGrant(t *testing.T) {
	t.Parallel()
	const (
		ntlm   = `security: [{name: w, type: ntlm, username: 'CORP\ada', password: planted-1}]` + "\n"
		bearer = `security: [{name: b, type: bearer_token, auth_endpoint: "https://id.example", grant_type: password, username: u, password: planted-1, `
		sql    = "sql: [{name: d, host: db.example, db_name: erp, username: u, password: planted-1, "
		smb    = "smb: [{name: nas, host: nas.example, username: u, password: planted-1"
	)
	for text, wanted := range map[string][]string{
		ntlm + `outgoing_rest: [{name: r, host: "https://iis.example", security: w}]`: {"left 0", `"type":"ntlm"`, `"security":"w"`},
		ntlm + "channel_rest: [{name: c, url_path: /c, service: s, security: w}]":     {"left 1", "only outgoing connections"},
		ntlm + "groups: [{name: g, members: [w]}]":                                    {"left 1", "none of its members"},

		bearer + "client_id_field: username, client_secret_field: password, data_format: json}]": {
			`"user":{"name":"u","password":"planted-1"}`, `"grant":"password"`, `"token_format":"json"`, "it has no client_id", "!client_secret", "!standard field",
		},
		bearer + "extra_fields: [client_id=app, client_secret=planted-2, audience=a]}]": {
			`"client_id":"app","client_secret":"planted-2"`, `"params":{"audience":"a"}`, "!it has no client_id",
		},
		bearer + "extra_fields: [username=ada, password=planted-2]}]": {
			`"client_id":"u","client_secret":"planted-1"`, `"user":{"name":"ada","password":"planted-2"}`, "!params",
		},

		sql + `engine: zato+mssql1, extra: "appname=shop;login_timeout=9;readonly=True"}]`: {
			`"connect_timeout":"9s"`, `"driver":"sqlserver"`, `{"application_intent":"ReadOnly","application_name":"shop","encrypt":"false"}`, "not encrypted",
		},
		sql + "type: mssql, extra: cafile=/etc/ca.pem}]":    {"left 0", "set tls.ca", "!encrypt"},
		sql + "type: mssql, ssl: true, ssl_verify: false}]": {"left 0", `"skip_verify":true`, "!encrypt"},

		smb + "}]": {"left 0", "smb.share=SHARE"},
		smb + ", schedules: [{name: a, directory: /data/in/new, service: s}]}]": {
			"left 0", `"smb":{"share":"data"}`, `"smb":{"folder":"in/new","share":"data"}`, `"directory":"/data/in/new"`,
		},
	} {
		wantConverted(t, text, nil, wanted)
	}
}

func TestMLLP(t *testing.T) {
	t.Parallel()
	const adt = "channel_mllp: [{name: adt, service: s, msh9_message_type: ADT}, "
	for text, wanted := range map[string][]string{
		"outgoing_mllp: [{name: lab, address: 'lab.example:2575', max_wait_time: 7, pool_size: 3}]": {
			"left 0", `"port":2575`, `"max_open":3`, `"timeout":"7s"`, `"mode":"none"`,
		},
		"outgoing_mllp: [{name: lab, address: 'lab.example:2575', end_seq: '1c'}]": {"left 1", "standard MLLP frame"},
		"channel_mllp: [{name: all, service: s, max_msg_size: 8, max_msg_size_unit: kb, allowed_networks: 10.0.0.0/8}]": {
			`"listen":":11553"`, `"max_body":8192`, `"allow_ips":["10.0.0.0/8"]`, `"zato":{"input":"hl7"}`,
		},
		"zato_generic_connection: [{name: old, type_: channel-hl7-mllp, service: s, address: 'localhost:2575', max_msg_size: 9000}]": {
			`"listen":"127.0.0.1:2575"`, `"max_body":9000`, `"input":"hl7apy"`,
		},
		"channel_mllp: [{name: rest, service: s, is_default: true, should_parse_on_input: false}, {name: adt, service: s, msh3_sending_app: A B}]": {
			"left 0", `"routes":"MSH-3=A+B\u0026input=hl7\u0026service=s input=text\u0026service=s"`, "!adt {",
		},
		adt + "{name: off, service: s, is_active: false}]":             {"left 1", "adt {"},
		adt + "{name: lab, service: native}]":                          {"left 2", "it shares its port with lab, which was skipped"},
		adt + "{name: lab, service: s, security: certificate}]":        {"left 2", "tcp.client_ca"},
		adt + "{name: lab, service: s, allowed_networks: 10.0.0.0/8}]": {"left 2", "allows other networks"},
	} {
		wantConverted(t, text, &zato.Code{Services: []string{"s"}}, wanted)
	}
}
