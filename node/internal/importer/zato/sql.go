package zato

import (
	"encoding/json"
	"net/url"
	"slices"
	"strings"
)

// sqlAttributes says what becomes of the attributes of outgoing SQL connections.
func sqlAttributes() []attribute {
	return slices.Concat(
		mapped("driver", "engine", "type"),
		mapped("host", "host"),
		mapped("port", "port"),
		mapped("database, options", "db_name"),
		mapped("username", "username"),
		mapped("password", "password"),
		formed(isWhole, mapped("max_open", "pool_size")),
		formed(nil, mapped("options, connect_timeout, max_lifetime", "extra")),
		guarding(formed(isTruth, mapped("options", "ssl", "ssl_verify"))),
		noted(isSet, "the file is not imported; set tls.ca, or tls.cert and tls.key", "ssl_ca_file", "ssl_cert_file", "ssl_key_file"),
		formed(isSeconds, mapped("query_timeout", "timeout")),
		harmless("display name of the engine", "engine_display_name"),
		harmless("a Zato storage detail", "is_zato", "repeats"),
	)
}

// driverOf finds our driver for an engine of SQLAlchemy; empty when there is none.
func driverOf(engine string) string {
	engine, _, _ = strings.Cut(strings.TrimPrefix(strings.ToLower(engine), "zato+"), "+")
	return map[string]string{
		"postgresql": "postgres", "postgres": "postgres", "mysql": "mysql", "mariadb": "mysql", "oracle": "oracle", "sqlite": "sqlite",
		"mssql": "sqlserver", "mssql1": "sqlserver",
	}[engine]
}

// sql makes an outgoing connection of type sql.
func (c *converter) sql(j *job) {
	engine := j.text("engine", "type")
	driver := driverOf(engine)
	switch {
	case engine == "":
		j.leave("add an engine", "it has no engine")
		return
	case driver == "":
		j.leave("", "%s is not supported; the available drivers are PostgreSQL, MySQL, Oracle, SQL Server and SQLite", shownName(engine))
		return
	}
	j.set("type", "sql")
	j.set("driver", driver)
	options := map[string]string{}
	j.database(driver, options)
	if driver == "sqlserver" || j.text("ssl_ca_file", "ssl_cert_file") != "" {
		c.retain(j, "tls")
	}
	if driver == "sqlserver" {
		c.sqlServerTLS(j, options)
	} else {
		j.tls(driver, options)
	}
	j.extra(driver, options)
	if driver != "sqlite" {
		c.server(j)
	}
	if n, ok := integer(j.o.attrs["pool_size"]); ok && n > 0 {
		const overflow = 10 // the connections that SQLAlchemy opens beyond pool_size
		j.set("max_open", min(n, 1000-overflow)+overflow)
		if n > 1000 {
			j.note("pool_size", "limited to 1000 connections")
		}
	} else if n, given := integer(j.o.attrs["pool_size"]); given && n == 0 {
		j.note("pool_size", "connections are always pooled; the pool size is 10")
	}
	if d, ok := seconds(j.o.attrs["timeout"]); ok {
		j.set("query_timeout", d)
	}
	if len(options) > 0 {
		j.set("options", options)
	}
}

// server sets where the database is and who connects.
func (c *converter) server(j *job) {
	j.set("host", j.text("host"))
	if port, ok := integer(j.o.attrs["port"]); ok {
		j.set("port", port)
	} else if isSet(j.o.attrs["port"]) {
		j.leave("correct it and import again", "port is not a number")
	}
	if user := j.text("username"); user != "" {
		j.set("username", user)
		c.secret(j, "password", "password")
	} else if isSet(j.o.attrs["password"]) {
		c.secret(j, "password", "password")
	}
	c.allow(j, j.text("host"))
}

// database takes the name of the database, behind which Zato lets options stand.
func (j *job) database(driver string, options map[string]string) {
	name, query, _ := strings.Cut(j.text("db_name"), "?")
	if driver == "sqlite" && strings.ContainsAny(name, `/\`) {
		j.leave("copy the file into the node's data folder and reference it by name", "its database file is outside the node's data folder")
		return
	}
	j.set("database", name)
	values, err := url.ParseQuery(query)
	if err != nil {
		j.note("db_name", "the options after the question mark cannot be parsed and are not imported")
		return
	}
	for _, key := range sortedKeys(values) {
		j.option(driver, options, "db_name", [2]string{key, values.Get(key)})
	}
}

// extra reads the options of the connection. Values are not shown: there may be a
// password among them.
func (j *job) extra(driver string, options map[string]string) {
	pairs := map[string]string{}
	j.pairs(j.o.attrs["extra"], pairs)
	for _, key := range sortedKeys(pairs) {
		value := pairs[key]
		d, isTime := seconds(value)
		switch {
		case (key == "connect_timeout" || key == "login_timeout") && isTime:
			j.set("connect_timeout", d)
		case key == "pool_recycle" && isTime:
			j.set("max_lifetime", d)
		case driver == "sqlserver" && key == "appname":
			options["application_name"] = value
		case driver == "sqlserver" && key == "readonly":
			options["application_intent"] = map[bool]string{true: "ReadOnly", false: "ReadWrite"}[isTrue(value)]
		case driver == "sqlserver" && key == "cafile":
			j.note("extra", "the file in cafile is not imported; set tls.ca")
		default:
			j.option(driver, options, "extra", [2]string{key, value})
		}
	}
}

// pairs reads what Zato has as options: an object, key=value with line breaks or
// semicolons between them, or a list of either.
func (j *job) pairs(v any, pairs map[string]string) {
	switch v := v.(type) {
	case []any:
		for _, x := range v {
			j.pairs(x, pairs)
		}
		return
	case map[string]any:
		for _, key := range sortedKeys(v) {
			if pairs[key] = scalarText(v[key]); pairs[key] == "" && isSet(v[key]) {
				j.note("extra", "the option %s has an unrecognized format and is not imported", shownName(key))
				delete(pairs, key)
			}
		}
		return
	}
	for part := range strings.FieldsFuncSeq(scalarText(v), func(r rune) bool { return r == '\n' || r == ';' }) {
		key, value, ok := strings.Cut(part, "=")
		if key = strings.TrimSpace(key); key == "" {
			continue
		}
		if !ok || strings.ContainsAny(key, " \t") {
			j.note("extra", "a line does not match key=value and is not imported")
			continue
		}
		pairs[key] = strings.TrimSpace(value)
	}
}

// option takes a driver's option that has the same meaning here, or notes its name.
func (j *job) option(driver string, options map[string]string, attr string, pair [2]string) {
	same := map[string][]string{
		"postgres": {"sslmode", "application_name", "search_path", "statement_timeout", "target_session_attrs"},
		"mysql":    {"charset", "collation"},
	}
	key, value := pair[0], pair[1]
	if driver == "mysql" && key == "charset" && value == "utf8" {
		value = "utf8mb4" // MySQL's utf8 lacks some characters
		j.note(attr, "charset utf8 becomes utf8mb4, which covers all of Unicode")
	}
	if !slices.Contains(same[driver], key) || value == "" {
		j.note(attr, "the option %s is not imported", shownName(key))
		return
	}
	options[key] = value
}

// sqlServerTLS encrypts a connection if Zato does, or if the existing definition does.
func (c *converter) sqlServerTLS(j *job, options map[string]string) {
	var stored struct{ Options map[string]string }
	_ = json.Unmarshal(c.current["outgoing/"+j.as], &stored) // a new connection has no stored spec
	extra := map[string]string{}
	(&job{}).pairs(j.o.attrs["extra"], extra) // extra reports what cannot be read
	encrypted := isTrue(j.o.attrs["ssl"]) || extra["cafile"] != ""
	if mode := stored.Options["encrypt"]; mode != "" && mode != "false" {
		options["encrypt"] = mode
	} else if !encrypted && (c.isNew(j) || mode == "false") {
		options["encrypt"] = "false"
		j.note("ssl", "as in Zato, the connection is not encrypted; to encrypt it, set options.encrypt=true")
	}
	if verify, said := truth(j.o.attrs["ssl_verify"]); encrypted && said && !verify {
		j.set("tls.skip_verify", true)
	}
}

// tls says whether the connection is encrypted.
func (j *job) tls(driver string, options map[string]string) {
	if !isTrue(j.o.attrs["ssl"]) {
		return
	}
	verify, said := truth(j.o.attrs["ssl_verify"])
	verify = verify || !said
	switch driver {
	case "postgres":
		options["sslmode"] = map[bool]string{true: "verify-full", false: "require"}[verify]
	case "mysql":
		options["tls"] = map[bool]string{true: "true", false: "skip-verify"}[verify]
	default:
		j.note("ssl", "the connection is not encrypted; set its TLS options manually")
	}
}
