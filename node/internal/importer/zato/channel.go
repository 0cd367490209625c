package zato

import (
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/odb/shellword"
)

// channelAttributes says what becomes of the attributes of REST channels.
func channelAttributes() []attribute {
	return slices.Concat(
		mapped("service", "service", "service_name"),
		mapped("path", "url_path"),
		guarding(mapped("method", "method")),
		guarding(mapped("security", "security", "security_name", "sec_def", "sec_name")),
		guarding(formed(isTexts, mapped("security", "security_groups", "groups", "security_groups_names"))),
		mapped("body", "data_format"),
		mapped("headers", "content_type"),
		formed(nil, mapped("timeout", "timeout")),
		formed(isTruth, mapped("params", "merge_url_params_req")),
		formed(isTruth, mapped("path", "match_slash")),
		formed(nil, mapped("rate_limit, allow_ips", "rate_limiting", "rate_limit_def", "is_rate_limit_active")),
		barred(func(v any) bool { return scalarText(v) == byRBAC }, "it uses role-based access control, which is not supported", "security_id"),
		barred(isTrue, "it uses role-based access control, which is not supported", "has_rbac", "sec_use_rbac"),
		barred(isSet, "it lets the caller choose the service from a list", "service_whitelist", "gateway_service_list"),
		noted(not("channel-params-over-msg"), "path parameters take precedence over the body", "params_pri"),
		noted(not("*/*"), "the Accept header is not used to select a channel", "http_accept"),
		noted(isSet, "the channel does not compress responses", "content_encoding"),
		noted(not("utf-8", "utf8"), "responses use UTF-8; requests are decoded according to their Content-Type", "data_encoding"),
		noted(isSet, "responses are not cached", "cache_id", "cache_name", "response_cache"),
		noted(isSet, "the service must extract the value from the body", "json_path"),
		noted(isTrue, "messages are not stored", "is_audit_log_received_active", "is_audit_log_sent_active", "audit_enabled"),
		noted(isTrue, "responses do not include deprecation headers", "is_deprecated"),
		harmless("handled with another attribute", "cache_type", "cache_expiry", "deprecation_sunset", "deprecation_successor", "rate_limit_type",
			"rate_limit_check_parent_def", "max_len_messages_received", "max_len_messages_sent", "max_bytes_per_message_received", "max_bytes_per_message_sent",
			"audit_back_log", "audit_max_payload", "audit_repl_patt_type", "service_id", "sec_type", "security_group_count", "security_group_member_count"),
		harmless("the path takes precedence over the query; covered by a general note", "url_params_pri"),
		harmless("enabled by default in 4.x; statistics and logging are always enabled", "is_audit_log_active"),
		harmless("applies to documents that Zato generates", "should_include_in_openapi"),
		harmless("applies to outgoing or SOAP connections, which Zato stores in the same table", "connection", "transport", "host", "ping_method", "pool_size",
			"soap_action", "soap_version", "serialization_type", "sec_tls_ca_cert_id", "sec_tls_ca_cert_name", "hl7_version", "is_wrapper", "wrapper_type", "username", "password",
			"validate_tls", "tls_verify", "should_parse_on_input", "should_validate", "should_return_errors"),
	)
}

// channel makes a channel.
func (c *converter) channel(j *job) {
	j.path()
	j.method()
	j.format()
	if merge, ok := truth(j.o.attrs["merge_url_params_req"]); ok && !merge {
		j.set("params", "separate")
	}
	if v := j.o.attrs["timeout"]; isSet(v) && !j.o.old() { // older exports have the default of outgoing connections here
		if d, ok := seconds(v); ok {
			j.set("timeout", d)
		} else {
			j.note("timeout", "not a number of seconds; the default timeout applies")
		}
	}
	j.limits()
	c.service(j)
	if c.callsPython(j) {
		c.forPython(j)
	}
	c.callers(j)
}

var (
	lastParam = regexp.MustCompile(`\{[^{}]*\}`)
	badParam  = regexp.MustCompile(`[^A-Za-z0-9_]`)
)

// path takes the path with parameters whose names are good here.
func (j *job) path() {
	path := j.text("url_path")
	if path == "" {
		j.leave("add a url_path", "it has no url_path")
		return
	}
	if !strings.HasPrefix(path, "/") {
		path = "/" + path
		j.note("url_path", "a leading slash was added")
	}
	renamed := false
	path = lastParam.ReplaceAllStringFunc(path, func(m string) string {
		name := badParam.ReplaceAllString(m[1:len(m)-1], "_")
		if name != "" && name[0] >= '0' && name[0] <= '9' {
			name = "_" + name
		}
		renamed = renamed || "{"+name+"}" != m
		return "{" + name + "}"
	})
	if renamed {
		j.note("url_path", "parameter names can contain only letters, digits and _; services see %s", path)
	}
	j.set("path", path)
	// On by default in 3.x and 4.x, so only who says it outright is told.
	if slash, _ := truth(j.o.attrs["match_slash"]); slash && strings.Contains(path, "{") {
		j.note("match_slash", "a parameter matches one path segment; a final {name...} also matches slashes")
	}
}

func (j *job) method() {
	switch method := strings.ToUpper(j.text("method")); method {
	case "", "*", "ANY":
		j.set("method", "ANY")
	default:
		j.set("method", method)
	}
}

// format sets what bodies are and what answers are.
func (j *job) format() {
	format := strings.ToLower(j.text("data_format"))
	if _, given := j.o.attrs["data_format"]; !given && !j.o.old() {
		format = "json" // the default since 3.2
	}
	switch format {
	case "json", "csv":
		j.set("body", format)
	case "xml":
		j.set("body", "xml")
		j.set("answer", "xml")
	case "form", "form-data", "post":
		j.set("body", "form")
	case "", "none", "dict", "raw":
		j.set("body", "auto")
		j.note("data_format", "not set, so Zato passes the body unparsed; Signalbox parses JSON, XML, forms and CSV; set body=text to receive a string")
	default:
		j.set("body", "text")
		j.note("data_format", "unsupported format; the service receives the body as a string")
	}
	if t := j.text("content_type"); t != "" && !slices.Contains([]string{"application/json", "application/xml", "text/xml"}, strings.ToLower(t)) {
		j.set("headers", map[string]string{"Content-Type": t})
	}
}

// service names the service that the channel calls.
func (c *converter) service(j *job) {
	theirs := j.text("service", "service_name")
	if theirs == "" {
		j.leave("add a service", "it has no service")
		return
	}
	name, mapped := c.cfg.Services[theirs]
	if !mapped {
		name = theirs
	}
	if !mapped && c.callsBuiltin(j, theirs) {
		return
	}
	c.used[theirs] = true
	switch {
	case c.exists("service", name):
		j.set("service", name)
		if name != theirs {
			j.note("service", "it calls %s instead of %s", name, shownName(theirs))
		}
	case c.cfg.Placeholder != "":
		j.set("service", c.cfg.Placeholder)
		j.note("service", "it calls the placeholder %s; after you deploy %s, run: signalbox set %s %s service=%s", c.cfg.Placeholder, shownName(name), j.o.typ.kind, shellword.Quote(j.as), shellword.Quote(shownName(name)))
	case mapped:
		j.leave("deploy that service, or map to a different one", "its service %s was mapped to %s, which is not in the cluster", shownName(theirs), shownName(name))
	case isZatoService(theirs):
		j.leave("if you need it, write a replacement and import again with --map "+shellword.Quote(shownName(theirs)+"=SERVICE"),
			"its service %s is built into Zato, and Signalbox has no equivalent", shownName(theirs))
	case c.cfg.Code != nil && c.cfg.Code.Broken:
		j.leave("correct the errors in the code first", "its service %s is not in the cluster, or in a file that could be read", shownName(theirs))
	default:
		j.leave("deploy a service with that name, map it to another with --map "+shellword.Quote(shownName(theirs)+"=SERVICE")+", or use --placeholder SERVICE; then import again",
			"its service %s is not in the cluster", shownName(theirs))
	}
}

// callers names the credentials that open the channel. A channel is never made
// with less protection than it had.
func (c *converter) callers(j *job) {
	name := j.text("security", "security_name", "sec_def", "sec_name")
	var groups []string
	for _, attr := range []string{"groups", "security_groups", "security_groups_names"} {
		groups = append(groups, texts(j.o.attrs[attr])...)
	}
	switch {
	case name == byRBAC:
		j.leave("list the allowed credentials in security and import again", "it uses role-based access control, which is not supported")
	case !noSecurity(name) && len(groups) > 0:
		j.leave("list the allowed credentials in either security or groups and import again", "it requires both a credential and a group membership, but a Signalbox channel accepts any one of its credentials")
	case !noSecurity(name):
		if s := c.find(familySecurity, name); s != nil && s.spec["type"] == "oauth2" {
			j.leave("give the credential a jwks_url and import again", "its credential %s can fetch tokens but cannot verify them", shownName(name))
		} else if s != nil && s.spec["type"] == "ntlm" {
			j.leave("give it a credential of another type and import again", "its credential %s is for NTLM, which only outgoing connections support", shownName(name))
		} else if as := c.demanded(j, name); as != "" {
			j.set("security", []string{as})
		}
	case len(groups) > 0:
		c.grouped(j, groups)
	}
}

// demanded returns our name of a credential, or leaves the object.
func (c *converter) demanded(j *job, name string) string {
	s := c.find(familySecurity, name)
	switch {
	case s == nil && c.credential(name) != "":
		return c.credential(name)
	case s == nil:
		j.leave("add it to the files or create it in the cluster, then import again", "its credential %s is not in the files or the cluster", shownName(name))
		return ""
	case s.left():
		j.leave(orElse(s.remedy, "create a credential of a supported type, reference it in the file and import again"), "its credential %s was skipped: %s", shownName(name), s.reason)
		return ""
	}
	return s.as
}

// grouped names the members of groups.
func (c *converter) grouped(j *job, groups []string) {
	var members []string
	for _, name := range groups {
		g := c.find(familyGroup, name)
		if g == nil || g.left() {
			j.note("groups", "the group %s was not found; its members have no access to the channel", shownName(name))
			continue
		}
		for _, m := range g.members {
			if !slices.Contains(members, m.as) {
				members = append(members, m.as)
			}
		}
	}
	if len(members) == 0 {
		j.leave("", "none of its groups has an available member, and without credentials the channel would be public")
		return
	}
	j.set("security", members)
}
