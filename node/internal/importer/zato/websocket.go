package zato

import (
	"net/url"
	"slices"
)

func websocketAttributes() []attribute {
	return slices.Concat(
		mapped("url", "address"),
		barred(isTrue, "it uses Zato's own protocol on top of WebSocket", "is_zato"),
		guarding(mapped("security", "security", "security_name", "sec_def", "sec_name")),
		noted(isSet, "not imported; create a channel with transport=websocket on this connection", "on_message_service_name"),
		noted(isSet, "there are no connection hooks; set websocket.subscribe on the channel", "on_connect_service_name", "on_close_service_name", "subscription_list"),
		harmless("connections always reconnect", "has_auto_reconnect", "data_format"),
		genericAttributes(),
	)
}

func (c *converter) websocket(j *job) {
	j.set("type", "websocket")
	j.set("url", j.text("address"))
	c.presented(j)
	c.allow(j, hostOf(j.text("address")))
}

func websocketChannelAttributes() []attribute {
	return slices.Concat(
		mapped("path", "address"),
		mapped("service", "service", "service_name"),
		guarding(mapped("security", "security", "security_name", "sec_def", "sec_name")),
		harmless("applies to Zato's own protocol", "new_token_wait_time", "token_ttl", "is_out", "data_format", "service_id", "ping_interval", "pings_missed_threshold"),
	)
}

func (c *converter) websocketChannel(j *job) {
	u, err := url.Parse(j.text("address"))
	if err != nil || u.Host == "" {
		j.leave("write it as ws://HOST:PORT/PATH and import again", "it has no valid address")
		return
	}
	j.set("path", orElse(u.Path, "/"))
	j.set("upgrade", "websocket")
	j.note("address", "clients connect to the traffic port, authenticate in the handshake, and send plain JSON without Zato's session envelope")
	c.service(j)
	c.callers(j)
}
