package zato

import (
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"signalbox.internal/odb"
	"signalbox.internal/odb/shellword"
)

func loginAttributes() []attribute {
	return slices.Concat(mapped("username", "username", "user"), mapped("password", "password", "secret"))
}

// genericAttributes are those that Zato stores with every generic connection.
func genericAttributes() []attribute {
	return harmless("a Zato storage detail", "type_", "is_channel", "is_outconn", "is_outgoing", "pool_size", "is_audit_log_active", "sec_use_rbac")
}

// copy sets a field to an attribute, if that is set.
func (j *job) copy(field, attr string) {
	if value := j.text(attr); value != "" {
		j.set(field, value)
	}
}

// endpoint sets host and port from an address, which may be a URL, and the attribute port. The
// address is never shown, because it can contain a password.
func (c *converter) endpoint(j *job, address string) *url.URL {
	if !strings.Contains(address, "://") {
		address = "//" + address
	}
	u, err := url.Parse(address)
	switch {
	case err != nil || u.Hostname() == "":
		j.leave("write it as HOST:PORT and import again", "it has no valid address")
		return &url.URL{}
	case u.User != nil:
		j.leave("move them to username and password, and import again", "its address contains a user name or password")
	}
	j.set("host", u.Hostname())
	if port := orElse(u.Port(), j.text("port")); port != "" {
		n, err := strconv.Atoi(port)
		if err != nil {
			j.leave("correct it and import again", "port is not a number")
		}
		j.set("port", n)
	}
	c.allow(j, u.Hostname())
	return u
}

func (c *converter) login(j *job) {
	user := j.text("username", "user")
	if user != "" {
		j.set("username", user)
	}
	if user != "" || j.text("password", "secret") != "" {
		c.secret(j, "password", "password", "secret")
	}
}

func (j *job) timeout(field, attr string) {
	if d, ok := seconds(j.o.attrs[attr]); ok {
		j.set(field, d)
	}
}

func mailAttributes() []attribute {
	return slices.Concat(
		mapped("host", "host"), mapped("port", "port"), loginAttributes(),
		formed(isSeconds, mapped("timeout", "timeout")),
		guarding(mapped("tls.mode", "mode", "is_tls")),
		harmless("not needed", "is_debug", "debug_level", "ping_address", "is_audit_log_active"),
	)
}

func (c *converter) mailServer(j *job, typ string) {
	j.set("type", typ)
	c.endpoint(j, j.text("host"))
	c.login(j)
	j.timeout("timeout", "timeout")
	mode, known := map[string]string{"": odb.TLSNone, "plain": odb.TLSNone, "ssl": odb.TLSRequired, "starttls": odb.TLSStart}[strings.ToLower(j.text("mode"))]
	if !known {
		j.leave("set it to plain, ssl or starttls and import again", "its mode is unknown")
	}
	if mode == odb.TLSNone && isTrue(j.o.attrs["is_tls"]) {
		mode = odb.TLSStart
	}
	j.set("tls.mode", mode)
}

func (c *converter) smtp(j *job) {
	c.retain(j, "rate_limit")
	stored := c.current[j.o.typ.kind+"/"+j.as]
	if earlier := gjson.GetBytes(stored, "smtp.confirm_timeout"); earlier.Exists() {
		j.set("smtp.confirm_timeout", earlier.Value())
	}
	c.mailServer(j, "smtp")
}

func imapAttributes() []attribute {
	return slices.Concat(
		mailAttributes(),
		mapped("type", "type", "server_type"),
		harmless("becomes a channel if scheduler_service is set", "get_criteria", "scheduler_service", "scheduler_run_every", "scheduler_run_unit"),
		harmless("not needed", "scheduler_start_date", "scheduler_job_id", "scheduler_invoke_with", "tenant_id", "client_id", "filter_criteria", "server_type_human"),
	)
}

func (c *converter) imap(j *job) {
	if strings.Contains(j.text("server_type")+j.text("type"), "365") {
		j.leave("create an imap connection with an oauth2 security definition", "Zato reads Microsoft 365 through the Graph API")
	}
	c.mailServer(j, "imap")
	if criteria := strings.TrimSpace(j.text("get_criteria")); !j.o.polled && criteria != "" && criteria != "{}" && !strings.EqualFold(criteria, "unseen") {
		j.note("get_criteria", "not imported; email.imap returns all unread mail, so filter it in the service")
	}
}

func imapChannelAttributes() []attribute {
	return slices.Concat(
		mapped("service", "scheduler_service"),
		mapped("the channel's variable", "scheduler_invoke_with"),
		mapped("imap.every", "scheduler_run_every", "scheduler_run_unit"),
		barred(not("unseen", "{}"), "only unread mail can be selected; create the channel manually and filter in the service", "get_criteria"),
	)
}

func (c *converter) imapChannel(j *job) {
	j.o.attrs["service"] = j.text("scheduler_service")
	c.source(j, "imap")
	j.set("imap.after", "flag")
	if stored := c.current[j.o.typ.kind+"/"+j.as]; stored == nil {
		j.set("imap.flag", `\Seen`) // Zato marks processed mail as read, and another flag would process it again
	} else if earlier := gjson.GetBytes(stored, "imap.flag"); earlier.Exists() {
		j.set("imap.flag", earlier.Value())
	}
	j.pollInterval("imap.every", "scheduler_run_every", "scheduler_run_unit")
	input := map[string]string{"": "message", "message": "message", "each_attachment": "attachments"}[j.text("scheduler_invoke_with")]
	switch {
	case input == "":
		j.leave("set it to message or each_attachment and import again", "scheduler_invoke_with is unknown")
	case c.deliverAsZato(j, "input="+input, "connection="+j.o.connection.job.as):
		j.note("scheduler_service", "a mail that fails is retried, and then marked as read and stored as a dead letter")
	default:
		j.note("scheduler_service", "the service receives each unread mail as JSON, and the mail is then marked as read")
	}
}

func fileServerAttributes() []attribute {
	return slices.Concat(
		mapped("host, port", "address", "host", "port"), loginAttributes(),
		formed(isSeconds, mapped("timeout", "timeout")),
		noted(isSet, "only the list of an SFTP or SMB connection is imported; each entry becomes a file channel and its connection", "schedules"),
		harmless("not needed", "should_store_content"),
		genericAttributes(),
	)
}

func ftpAttributes() []attribute {
	return slices.Concat(
		fileServerAttributes(),
		guarding(formed(isTruth, mapped("tls.mode", "use_ssl", "use_ftps"))),
		noted(isSet, "the ACCT command is not supported", "acct"),
		noted(isSet, "not imported; set ftp.folder", "default_directory"),
		harmless("listings are not cached", "dircache"),
	)
}

func (c *converter) fileServer(j *job, typ string) {
	j.set("type", typ)
	c.endpoint(j, j.text("address", "host"))
	j.timeout("timeout", "timeout")
}

func (c *converter) ftp(j *job) {
	c.fileServer(j, "ftp")
	c.login(j)
	j.set("tls.mode", odb.TLSNone)
	if isTrue(j.o.attrs["use_ssl"]) || isTrue(j.o.attrs["use_ftps"]) {
		j.set("tls.mode", odb.TLSStart)
	}
}

func sftpAttributes() []attribute {
	return slices.Concat(
		fileServerAttributes(),
		noted(isSet, "the key is not imported; set sftp.private_key=@FILE", "private_key", "identity_file"),
		noted(isSet, "options of the sftp program are not imported", "ssh_config_file", "ssh_options", "bandwidth_limit"),
		harmless("the host key is always checked", "strict_host_key_checking", "ignore_host_key_changes"),
		harmless("applies to the sftp program", "sftp_command", "ping_command", "log_level", "buffer_size", "force_ip_type", "should_flush", "should_preserve_meta", "is_compression_enabled"),
	)
}

func (c *converter) sftp(j *job) {
	c.fileServer(j, "sftp")
	j.copy("username", "username")
	if j.text("private_key", "identity_file") == "" || j.text("password", "secret") != "" {
		c.login(j)
	}
	c.retain(j, "sftp")
	if settings, _ := j.spec["sftp"].(map[string]any); settings["host_key"] == nil {
		j.note("address", "the host key must be set: signalbox ping %s shows its fingerprint; verify it and set sftp.host_key", shellword.Quote(j.as))
	}
}

func s3Attributes() []attribute {
	return slices.Concat(
		mapped("host, port, tls.mode", "address"), mapped("s3.bucket", "bucket"), loginAttributes(),
		harmless("its access key is copied to the connection", "security", "security_name", "sec_def", "sec_name", "security_id"),
		noted(isTrue, "configure default encryption on the bucket", "encrypt_at_rest"),
		noted(not("standard"), "objects get the bucket's default storage class", "storage_class"),
		noted(isSet, "object metadata is not set", "metadata_"),
		harmless("not needed", "pool_size", "debug_level", "suppr_cons_slashes", "content_type"),
	)
}

func (c *converter) s3(j *job) {
	j.set("type", "s3")
	if c.endpoint(j, orElse(j.text("address"), "s3.amazonaws.com")).Scheme == "http" {
		j.set("tls.mode", odb.TLSNone)
	}
	j.copy("s3.bucket", "bucket")
	c.login(j)
	j.note("address", "Zato stores no region; set s3.region unless it is us-east-1")
}

func ldapAttributes() []attribute {
	return slices.Concat(
		formed(isTexts, mapped("host, port, ldap.fallback_hosts", "server_list", "address")), loginAttributes(),
		guarding(formed(isTruth, mapped("tls.mode", "is_tls_enabled", "use_tls"))),
		formed(isSeconds, mapped("connect_timeout", "connect_timeout")),
		noted(not("simple"), "only simple binds are supported; username must be a DN or a user principal name", "auth_type", "sasl_mechanism"),
		noted(isTrue, "services can also write; restrict the account instead", "is_read_only"),
		harmless("not needed", "ip_mode", "get_info", "auto_bind", "pool_exhaust_timeout", "pool_keep_alive", "pool_max_cycles", "pool_lifetime", "pool_ha_strategy", "pool_name",
			"use_auto_range", "should_return_empty_attrs", "should_check_names"),
		genericAttributes(),
	)
}

func (c *converter) ldap(j *job) {
	j.set("type", "ldap")
	servers := slices.Concat(texts(j.o.attrs["server_list"]), []string{j.text("address")})
	u := c.endpoint(j, servers[0])
	c.login(j)
	j.timeout("connect_timeout", "connect_timeout")
	if u.Scheme != "ldaps" && !isTrue(j.o.attrs["is_tls_enabled"]) && !isTrue(j.o.attrs["use_tls"]) {
		j.set("tls.mode", odb.TLSNone)
	}
	if len(servers) > 2 {
		j.note("server_list", "only the first server is imported; list the others in ldap.fallback_hosts")
	}
}

func redisAttributes() []attribute {
	return slices.Concat(
		mapped("host", "host"), mapped("port", "port"), loginAttributes(),
		formed(isWhole, mapped("redis.database", "db")),
		guarding(formed(isTruth, mapped("tls.mode", "ssl"))),
		barred(isTrue, "outgoing Redis connections do not support Sentinel", "use_redis_sentinels"),
		harmless("handled with use_redis_sentinels", "redis_sentinels", "redis_sentinels_master"),
		genericAttributes(),
	)
}

func (c *converter) redis(j *job) {
	j.set("type", "redis")
	c.endpoint(j, j.text("host"))
	c.login(j)
	if n, ok := integer(j.o.attrs["db"]); ok {
		j.set("redis.database", n)
	}
	if !isTrue(j.o.attrs["ssl"]) {
		j.set("tls.mode", odb.TLSNone)
	}
}
