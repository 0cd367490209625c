package zato

// leftTypes are the types that there is nothing for here, with the reason and
// with what may take their place.
func leftTypes() []objectType {
	left := func(why, do string, names ...string) objectType {
		return objectType{family: familyLeft, names: names, why: why, do: do}
	}
	return []objectType{
		left("IBM MQ is not supported", "", "channel_jms_wmq", "outconn_jms_wmq", "outconn_wmq", "def_jms_wmq", "channel_wmq", "channel_ibm_mq", "outgoing_ibm_mq"),
		left("ZeroMQ is not supported", "", "channel_zmq", "outconn_zmq", "outgoing_zmq"),
		left("Azure Service Bus is not supported", "", "channel_azure_service_bus", "outgoing_azure_service_bus"),
		left("STOMP is not supported", "", "channel_stomp", "outconn_stomp"),
		left("Memcached is not supported", "use a built-in cache", "cache_memcached"),
		left("search engine connections are not supported", "", "search_es", "elastic_search", "outgoing_elastic_search", "search_solr"),
		left("this database is not supported", "", "def_cassandra", "query_cassandra", "outconn_mongodb", "outgoing_mongodb", "mongodb"),
		left("business application connectors are not supported", "call its API through an outgoing connection of type http", "outconn_odoo", "odoo", "outconn_sap", "sap", "odata", "outgoing_sap", "outgoing_odata",
			"salesforce", "jira", "confluence", "cloud_confluence", "cloud_jira", "cloud_salesforce"),
		left("cloud connectors are not supported", "call its API through an outgoing connection of type http", "def_cloud_openstack_swift", "cloud_openstack_swift",
			"cloud_microsoft_365", "microsoft_365", "microsoft_cloud", "microsoft_fabric", "microsoft_power_automate", "microsoft_teams", "cloud_dropbox"),
		left("chat connectors are not supported", "call its API through an outgoing connection of type http", "slack", "im_slack", "discord", "telegram", "sms", "sms_twilio"),
		left("language model connections are not supported", "", "llm", "mcp_gateway", "mcp"),
		left("FHIR is not supported", "call its API through an outgoing connection of type http", "outgoing_fhir", "channel_fhir"),
		left("AS2 and AS4 are not supported", "", "channel_as2", "outgoing_as2", "as2", "channel_as4", "outgoing_as4"),
		left("gRPC and GraphQL connections are not supported", "", "grpc", "outgoing_grpc", "graphql", "outgoing_graphql"),
		left("generic connections are not supported", "if it uses HTTP, create an outgoing connection of type http", "zato_generic_connection", "zato_generic_rest_wrapper"),
		left("RBAC for callers is not supported", "list the allowed credentials on each channel", "rbac_role", "rbac_permission", "rbac_client_role", "rbac_role_permission"),
		left("notifications are not supported", "", "notif_sql", "notif_cloud_openstack_swift", "alert_rules", "alert_notifications"),
		left("audit settings are not imported", "", "audit_retention", "audit_extraction"),
		left("quota tiers are not supported", "set rate_limit on each channel", "quota_tier"),
		left("named expressions are not supported", "move them into the service", "json_pointer", "xpath", "namespace", "def_namespace", "def_json_pointer", "def_xpath"),
		left("JSON-RPC is not supported", "", "json_rpc", "channel_json_rpc"),
		left("channels do not publish OpenAPI documents", "generate the document with signalbox openapi", "channel_openapi"),
		left("network gateways are not supported", "", "on_prem_gateway"),
		left("Signalbox has no rule engine", "", "rule_engine_api", "rules"),
	}
}
