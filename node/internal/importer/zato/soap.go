package zato

import "slices"

// except returns attributes without those of some names.
func except(list []attribute, names ...string) []attribute {
	return slices.DeleteFunc(list, func(a attribute) bool { return slices.Contains(names, a.name) })
}

func soapAttributes() []attribute {
	return slices.Concat(
		except(restAttributes(), "soap_action", "soap_version", "serialization_type", "username", "password", "content_type"),
		mapped("soap.action", "soap_action"),
		mapped("soap.version", "soap_version"),
		formed(isTruth, mapped("soap.mtom", "use_mtom")),
		mapped("soap.username_token, soap.username, soap.password", "username", "password", "password_type", "use_digest"),
		noted(not("string"), "the WSDL is not fetched; set url to the service's endpoint and upload the WSDL with soap.wsdl=@FILE", "serialization_type"),
		noted(isTrue, "the service must pass the WS-Addressing headers", "use_ws_addressing"),
		noted(isSet, "the service must put the credentials in the body", "body_credentials"),
		harmless("follows from the SOAP version", "content_type"),
	)
}

func (c *converter) soap(j *job) {
	delete(j.o.attrs, "content_type")
	delete(j.o.attrs, "data_format")
	c.retain(j, "soap")
	c.rest(j)
	j.copy("soap.action", "soap_action")
	j.copy("soap.version", "soap_version")
	if isTrue(j.o.attrs["use_mtom"]) {
		j.set("soap.mtom", true)
	}
	if j.o.token {
		j.set("soap.username_token", "text")
		if isTrue(j.o.attrs["use_digest"]) || j.text("password_type") == "digest" {
			j.set("soap.username_token", "digest")
		}
		j.copy("soap.username", "username")
		c.secret(j, "soap.password", "password")
	}
}

func soapChannelAttributes() []attribute {
	return slices.Concat(
		except(channelAttributes(), "soap_action", "method", "data_format", "content_type"),
		noted(isSet, "requests are routed by their body element; map operations to services in soap.operations", "soap_action"),
		formed(isTruth, mapped("soap.mtom", "use_mtom")),
		harmless("SOAP requests are XML and use POST", "method", "data_format", "content_type"),
	)
}

func (c *converter) soapChannel(j *job) {
	c.retain(j, "soap")
	j.path()
	j.set("method", "POST")
	j.set("body", "soap")
	if !j.o.old() {
		j.timeout("timeout", "timeout")
	}
	if isTrue(j.o.attrs["use_mtom"]) {
		j.set("soap.mtom", true)
	}
	j.limits()
	c.service(j)
	c.callers(j)
}
