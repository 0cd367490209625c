package zato

import (
	"net/url"
	"slices"
	"strings"

	"signalbox.internal/odb"
)

// sharedMLLPAddress is where Zato 4.1 listens for all its MLLP channels.
const sharedMLLPAddress = ":11553"

// routeCriteria maps the attributes by which Zato 4.1 selects a channel to fields of the message.
var routeCriteria = map[string]string{
	"msh3_sending_app": "MSH-3", "msh4_sending_facility": "MSH-4", "msh5_receiving_app": "MSH-5", "msh6_receiving_facility": "MSH-6",
	"msh9_message_type": "MSH-9.1", "msh9_trigger_event": "MSH-9.2", "msh11_processing_id": "MSH-11", "msh12_version_id": "MSH-12",
}

func frameAttributes() []attribute {
	other := func(standard string) func(any) bool {
		return func(v any) bool {
			return isSet(v) && !strings.EqualFold(strings.NewReplacer(" ", "", "0x", "").Replace(scalarText(v)), standard)
		}
	}
	const why = "only the standard MLLP frame is supported"
	return slices.Concat(
		barred(other("0b"), why, "start_seq"), barred(other("1c0d"), why, "end_seq"),
		harmless("not needed", "recv_timeout", "read_buffer_size", "should_log_messages", "logging_level", "hl7_version", "data_format",
			"is_audit_log_sent_active", "is_audit_log_received_active"),
		genericAttributes(),
	)
}

func mllpAttributes() []attribute {
	return slices.Concat(
		mapped("host, port", "address"),
		formed(isSeconds, mapped("timeout", "max_wait_time")),
		formed(isWhole, mapped("tcp.max_reply", "max_msg_size")),
		mapped("tls.mode", "tls_ca_path", "tls_cert_path", "tls_key_path"),
		noted(isSet, "a message is sent once; retry in the service, or let its channel do so", "max_retries"),
		harmless("handled with max_retries", "backoff_base_seconds", "backoff_cap_seconds", "backoff_jitter_percent",
			"circuit_breaker_threshold_percent", "circuit_breaker_window_seconds", "circuit_breaker_reset_seconds"),
		frameAttributes(),
	)
}

func (c *converter) mllp(j *job) {
	j.set("type", "tcp")
	c.endpoint(j, j.text("address"))
	j.set("tcp.ack_mode", "original") // Zato always waits for an acknowledgement
	j.timeout("timeout", "max_wait_time")
	if n, ok := integer(j.o.attrs["max_msg_size"]); ok && n > 0 {
		j.set("tcp.max_reply", min(n, 16<<20))
	}
	if n, ok := integer(j.o.attrs["pool_size"]); ok && n > 1 {
		j.set("tcp.max_open", min(n, 1000))
	}
	if j.text("tls_ca_path", "tls_cert_path", "tls_key_path") == "" {
		j.set("tls.mode", odb.TLSNone)
	} else {
		c.retain(j, "tls")
		j.set("tls.mode", odb.TLSRequired)
		j.note("tls_ca_path", "certificate files are not imported; set tls.ca, tls.cert and tls.key")
	}
}

func mllpChannelAttributes() []attribute {
	return slices.Concat(
		mapped("service", "service", "service_name"),
		mapped("tcp.listen", "address"),
		mapped("zato.input", "should_parse_on_input"),
		mapped("zato.routes", "msh3_sending_app", "msh4_sending_facility", "msh5_receiving_app", "msh6_receiving_facility",
			"msh9_message_type", "msh9_trigger_event", "msh11_processing_id", "msh12_version_id", "is_default"),
		guarding(formed(isTexts, mapped("allow_ips", "allowed_networks"))),
		mapped("max_body", "max_msg_size", "max_msg_size_unit"),
		formed(isSeconds, mapped("tcp.idle_timeout", "idle_timeout")),
		mapped("tcp.charset", "default_character_encoding", "data_encoding"),
		barred(isSet, "it checks the sender's certificate; create the channel manually, with tcp.tls and tcp.client_ca", "security", "security_id"),
		barred(hasEntries, "a channel calls one service, which can forward the message", "destinations"),
		barred(isTrue, "it receives only REST requests; create an HTTP channel with body=hl7", "rest_only"),
		noted(isTrue, "messages are received only over MLLP", "use_rest"),
		noted(isTrue, "only the syntax is validated", "should_validate"),
		noted(isSet, "repeated messages are processed again, unless you set async=true", "dedup_ttl_value"),
		noted(isTrue, "malformed messages are not repaired", "normalize_obx2_value_type", "replace_invalid_obx2_value_type", "normalize_invalid_escape_sequences",
			"normalize_obx8_abnormal_flags", "normalize_quadruple_quoted_empty", "allow_short_encoding_characters", "fix_off_by_one_field_index",
			"restore_truncated_msh", "split_concatenated_messages", "force_standard_delimiters"),
		harmless("not needed", "keepalive_idle", "keepalive_interval", "keepalive_probe_count", "should_return_errors", "dedup_ttl_unit",
			"normalize_line_endings", "use_msh18_encoding", "respond_from", "delivery_mode", "rest_channel_id", "json_path"),
		frameAttributes(),
	)
}

func hasEntries(v any) bool { return isSet(v) && strings.TrimSpace(scalarText(v)) != "[]" }

// mllpChannel converts a channel of 3.2, which has an address, or of 4.1.
func (c *converter) mllpChannel(j *job) {
	c.source(j, "tcp")
	c.retain(j, "tcp")
	j.set("body", "hl7")
	j.set("tcp.ack_mode", "original")
	input, unit := "hl7", int64(1<<20)
	if strings.EqualFold(j.text("max_msg_size_unit"), "kb") {
		unit = 1 << 10
	}
	if settings, _ := j.spec["tcp"].(map[string]any); settings["listen"] == nil {
		j.set("tcp.listen", sharedMLLPAddress)
	}
	if address := j.text("address"); address != "" {
		j.set("tcp.listen", strings.Replace(address, "localhost:", "127.0.0.1:", 1))
		input, unit = "hl7apy", 1
	}
	if parse, stated := truth(j.o.attrs["should_parse_on_input"]); stated && !parse {
		input = "text"
	}
	j.set("max_body", 2<<20)
	if n, ok := integer(j.o.attrs["max_msg_size"]); ok && n > 0 && n < 1<<31 {
		j.set("max_body", n*unit)
	}
	j.timeout("tcp.idle_timeout", "idle_timeout")
	if charset := j.text("default_character_encoding", "data_encoding"); not("utf-8", "utf8")(charset) {
		j.set("tcp.charset", charset)
	}
	if networks := texts(j.o.attrs["allowed_networks"]); len(networks) > 0 {
		j.set("allow_ips", networks)
	}
	if !c.setDelivery(j, []string{"input=" + input}) {
		j.note("service", "the service receives the parsed message as JSON")
	} else if input == "hl7apy" {
		j.note("service", "the service receives an hl7apy message, so install that library on every node")
	}
}

// sharesPort reports whether the object is an MLLP channel of 4.1.
func (j *job) sharesPort() bool {
	return j.o.typ.family == familyMLLPChannel && j.text("address") == ""
}

// criteria returns the MSH fields by which Zato selects a channel.
func (j *job) criteria() url.Values {
	criteria := url.Values{}
	for attr, path := range routeCriteria {
		if value := j.text(attr); value != "" && !isTrue(j.o.attrs["is_default"]) {
			criteria.Set(path, value)
		}
	}
	return criteria
}

// route returns the entry of zato.routes for a channel; empty unless its service is in the imported code.
func (c *converter) route(j *job) string {
	settings, _ := j.spec["zato"].(map[string]any)
	if settings == nil || c.cfg.Code == nil || !slices.Contains(c.cfg.Code.Services, j.text("service")) {
		return ""
	}
	route := j.criteria()
	route.Set("service", j.text("service"))
	route.Set("input", scalarText(settings["input"]))
	return route.Encode()
}

// joinMLLP turns the MLLP channels of 4.1, which share a port, into routes of the first one.
// If one is skipped, so are all, because another route could receive and acknowledge its messages.
func (c *converter) joinMLLP() {
	all := slices.DeleteFunc(slices.Clone(c.jobs), func(j *job) bool { return !j.sharesPort() })
	inactive := func(j *job) bool { return j.o.attrs["is_active"] != nil && !isTrue(j.o.attrs["is_active"]) }
	active := slices.DeleteFunc(slices.Clone(all), inactive)
	if len(active) == 0 {
		active = all
	}
	if len(active) == 0 {
		return
	}
	first := active[0]
	c.setRoutes(first, active)
	if !first.left() {
		c.check(first)
	}
	skipped := slices.IndexFunc(active, (*job).left)
	for _, j := range all {
		switch {
		case !slices.Contains(active, j):
			j.leave("set is_active to true and import again", "it is disabled, and would be a route of the channel %s", first.as)
		case skipped >= 0:
			j.leave("correct or remove that channel, and import again", "it shares its port with %s, which was skipped", shownName(active[skipped].o.name))
		case j != first:
			j.partOf = first
			j.note("", "it is an entry in zato.routes of %s, whose limits and character set apply", first.as)
		case c.isNew(j):
			j.note("", "it listens on port %s, Zato's default; to change that, set tcp.listen", sharedMLLPAddress[1:])
		}
	}
}

// setRoutes sets the routes of the listening channel, unless it passes every message to its own service.
func (c *converter) setRoutes(listener *job, channels []*job) {
	if len(channels) == 1 && len(listener.criteria()) == 0 {
		return
	}
	const remedy = "remove it from the file, and create a TCP channel for it on another port"
	var routes []string
	var fallback string
	for _, j := range channels {
		switch route := c.route(j); {
		case route == "":
			j.leave("import it together with its code, or "+remedy, "only Zato services of the imported code can be selected by MSH fields")
		case !slices.Equal(texts(j.o.attrs["allowed_networks"]), texts(listener.o.attrs["allowed_networks"])):
			j.leave(remedy, "it shares its port with %s, but allows other networks", shownName(listener.o.name))
		case isTrue(j.o.attrs["is_default"]):
			fallback = route
		default:
			routes = append(routes, route)
		}
	}
	listener.set("zato.routes", strings.TrimSpace(strings.Join(append(routes, fallback), " ")))
}
