package zato

import "strings"

// oauth makes the credential of a bearer token that Zato fetches from an authorization server.
func (c *converter) oauth(j *job) {
	address := j.text("auth_endpoint", "auth_server_url")
	switch {
	case address == "":
		j.leave("add auth_endpoint or static_token, and import again", "it has neither a token nor an authorization server")
	case not("client_credentials", "password")(j.o.attrs["grant_type"]):
		j.leave("create a credential of type oauth2 with a supported grant", "its grant type is neither client_credentials nor password")
	case isSet(j.o.attrs["private_key"]):
		j.leave("create a credential of type oauth2 with client_auth=assertion", "the key for its signed assertions is not imported")
	}
	j.set("type", "oauth2")
	j.set("token_url", address)
	if !strings.Contains(j.text("client_auth_method"), "basic") {
		j.set("client_auth", "body")
	}
	if scopes := strings.Fields(strings.Join(texts(j.o.attrs["scopes"]), " ")); len(scopes) > 0 {
		j.set("scopes", scopes)
	}
	if strings.EqualFold(j.text("data_format"), "json") {
		j.set("token_format", "json")
	}
	params := map[string]string{}
	j.pairs(j.o.attrs["extra_fields"], params)
	if c.oauthLogin(j, params); len(params) > 0 {
		j.set("params", params)
	}
	c.allow(j, hostOf(address))
	if allow, ok := j.spec["allow"]; ok {
		delete(j.spec, "allow")
		j.set("token_allow", allow)
	}
}

// oauthLogin sets the client and the user, and removes their fields from params. Zato's definition has one
// name and one password, so the password grant has either the user or the client in extra_fields.
func (c *converter) oauthLogin(j *job, params map[string]string) {
	take := func(key string) string {
		defer delete(params, key)
		return params[key]
	}
	extraSecret := func(field, key string) {
		j.o.attrs["extra_fields"] = take(key)
		c.secret(j, field, "extra_fields")
	}
	asUser := strings.EqualFold(j.text("grant_type"), "password")
	if asUser {
		j.set("grant", "password")
	}
	if asUser && params["username"] == "" {
		j.set("user.name", j.text("username"))
		c.secret(j, "user.password", "password", "secret")
		if params["client_id"] == "" {
			j.note("extra_fields", "it has no client_id, so token requests send the user's name as client_id; set client_id if the provider checks it")
		}
		j.set("client_id", orElse(take("client_id"), j.text("username")))
		if _, ok := params["client_secret"]; ok {
			extraSecret("client_secret", "client_secret")
		}
		j.standardFields("username", "password")
		return
	}
	j.set("client_id", j.text("username"))
	c.secret(j, "client_secret", "password", "secret")
	if asUser {
		j.set("user.name", take("username"))
		extraSecret("user.password", "password")
	}
	j.standardFields("client_id", "client_secret")
}

// standardFields notes if Zato sends the definition's name or password in other fields than these.
func (j *job) standardFields(name, password string) {
	for _, pair := range [][2]string{{"client_id_field", name}, {"client_secret_field", password}} {
		if not(pair[1])(j.o.attrs[pair[0]]) {
			j.note(pair[0], "token requests use the standard field %s", pair[1])
		}
	}
}
