package odb_test

import "testing"

func TestMailSettings(t *testing.T) {
	settingsCases{
		`"smtp":{"from":"Bjørn <b@example.com>"}`:                   "",
		`"username":"u","security":"token"`:                         "",
		`"smtp":{"from":"orders"}`:                                  "must be a mail address",
		`"smtp":{"hello":"a\r\nRSET"}`:                              "must be a host name",
		`"username":"u","smtp":{"auth":"xoauth2"}`:                  "OAuth 2 security definition",
		`"username":"u","security":"token","smtp":{"auth":"plain"}`: "auto or xoauth2",
		`"username":"u","smtp":{"auth":"none"}`:                     "cannot be none",
		`"password":{"ref":"env:P"}`:                                "required to log in",
	}.check(t, "outgoing", `"type":"smtp","host":"mail"`)
	settingsCases{`"username":"u"`: "", `"port":993`: "required to log in"}.check(t, "outgoing", `"type":"imap","host":"mail"`)
	settingsCases{
		`"body":"blob"`:                              "",
		`"imap":{"after":"flag"}`:                    "",
		`"imap":{"after":"keep","start":"new"}`:      "",
		`"imap":{"done":"inbox"}`:                    "must differ",
		`"imap":{"folder":"a\r\nb"}`:                 "control characters",
		`"imap":{"after":"flag","flag":"\\Deleted"}`: "or a keyword",
		`"imap":{"start":"new"}`:                     "applies only when",
		`"body":"json"`:                              "auto for the parsed mail",
	}.check(t, "channel", `"transport":"imap","connection":"c","service":"s"`)
}
