package zato

import "strings"

// oauth makes the credential of a bearer token that Zato fetches from an authorization server.
func (c *converter) oauth(j *job) {
	address := j.text("auth_endpoint", "auth_server_url")
	switch {
	case address == "":
		j.leave("add auth_endpoint or static_token, and import again", "it has neither a token nor an authorization server")
	case not("client_credentials")(j.o.attrs["grant_type"]):
		j.leave("create a credential of type oauth2 with a supported grant", "its grant type is not client_credentials")
	case isSet(j.o.attrs["private_key"]):
		j.leave("use a client secret or a client certificate", "signed client assertions are not supported")
	}
	j.set("type", "oauth2")
	j.set("token_url", address)
	j.set("client_id", j.text("username"))
	if !strings.Contains(j.text("client_auth_method"), "basic") {
		j.set("client_auth", "body")
	}
	c.secret(j, "client_secret", "password", "secret")
	if scopes := strings.Fields(strings.Join(texts(j.o.attrs["scopes"]), " ")); len(scopes) > 0 {
		j.set("scopes", scopes)
	}
	params := map[string]string{}
	if j.pairs(j.o.attrs["extra_fields"], params); len(params) > 0 {
		j.set("params", params)
	}
	for _, pair := range [][2]string{{"client_id_field", "client_id"}, {"client_secret_field", "client_secret"}, {"data_format", "form"}} {
		if not(pair[1])(j.o.attrs[pair[0]]) {
			j.note(pair[0], "token requests are forms with the standard field names")
		}
	}
	c.allow(j, hostOf(address))
	if allow, ok := j.spec["allow"]; ok {
		delete(j.spec, "allow")
		j.set("token_allow", allow)
	}
}
