package zato

import (
	"fmt"
	"slices"

	"signalbox.internal/odb"
)

// family is what objects of a type become.
type family int

const (
	familyLeft family = iota // nothing: there is no such kind here
	familySecurity
	familyGroup
	familyREST
	familySQL
	familyChannel
	familyJob
	familyCache
	familyAMQPDefinition
	familyAMQP
	familyKafka
	familySMTP
	familyIMAP
	familyFTP
	familySFTP
	familyS3
	familyLDAP
	familyRedis
	familySOAP
	familyWebSocket
	familySMB
	familyMLLP
	familySOAPChannel
	familyWebSocketChannel
	familyAMQPChannel
	familyKafkaChannel
	familyIMAPChannel
	familyFileChannel
	familyMLLPChannel
	familySubscription
	familyTopic
	familyEndpoint
	familyPermission
	familyPull

	// familyConnectionOf is added to the family of a channel for the connection that is split off it.
	familyConnectionOf
)

// objectType is a type of objects in enmasse files.
type objectType struct {
	family  family
	names   []string // the sections that it stands under
	kind    string   // the kind that its objects become
	word    string   // tells objects of two types apart that have one name
	attrs   func() []attribute
	convert func(*converter, *job) // nil if it creates nothing
	why     string                 // of those that are left
	do      string
}

// types returns every type that is converted.
func types() []objectType {
	return []objectType{
		{family: familySecurity, names: []string{"security", "def_sec", "security_name"}, kind: "security", word: "security", attrs: securityAttributes, convert: (*converter).security},
		{family: familyGroup, names: []string{"groups", "security_groups"}, attrs: groupAttributes, convert: (*converter).group},
		{family: familyREST, names: []string{"outgoing_rest", "outconn_plain_http"}, kind: "outgoing", word: "rest", attrs: restAttributes, convert: (*converter).rest},
		{family: familySQL, names: []string{"sql", "outconn_sql", "outgoing_sql"}, kind: "outgoing", word: "sql", attrs: sqlAttributes, convert: (*converter).sql},
		{family: familyChannel, names: []string{"channel_rest", "channel_plain_http"}, kind: "channel", word: "channel", attrs: channelAttributes, convert: (*converter).channel},
		{family: familyJob, names: []string{"scheduler"}, kind: "job", word: "job", attrs: schedulerAttributes, convert: (*converter).schedule},
		{family: familyCache, names: []string{"cache_builtin", "zato_cache_builtin", "cache"}, kind: "cache", word: "cache", attrs: cacheAttributes, convert: (*converter).cache},
		{family: familyAMQPDefinition, names: []string{"def_amqp"}, attrs: amqpDefinitionAttributes},
		{family: familyAMQP, names: []string{"outconn_amqp", "outgoing_amqp"}, kind: "outgoing", word: "amqp", attrs: amqpAttributes, convert: (*converter).amqp},
		{family: familyKafka, names: []string{"outgoing_kafka", "outconn_kafka"}, kind: "outgoing", word: "kafka", attrs: kafkaAttributes, convert: (*converter).kafka},
		{family: familySMTP, names: []string{"email_smtp"}, kind: "outgoing", word: "smtp", attrs: mailAttributes, convert: (*converter).smtp},
		{family: familyIMAP, names: []string{"email_imap"}, kind: "outgoing", word: "imap", attrs: imapAttributes, convert: (*converter).imap},
		{family: familyFTP, names: []string{"ftp", "outconn_ftp"}, kind: "outgoing", word: "ftp", attrs: ftpAttributes, convert: (*converter).ftp},
		{family: familySFTP, names: []string{"sftp", "outconn_sftp", "outgoing_sftp"}, kind: "outgoing", word: "sftp", attrs: sftpAttributes, convert: (*converter).sftp},
		{family: familyS3, names: []string{"cloud_aws_s3"}, kind: "outgoing", word: "s3", attrs: s3Attributes, convert: (*converter).s3},
		{family: familyLDAP, names: []string{"ldap", "outgoing_ldap", "outconn_ldap"}, kind: "outgoing", word: "ldap", attrs: ldapAttributes, convert: (*converter).ldap},
		{family: familyRedis, names: []string{"redis", "outconn_redis"}, kind: "outgoing", word: "redis", attrs: redisAttributes, convert: (*converter).redis},
		{family: familySOAP, names: []string{"outgoing_soap", "outconn_soap"}, kind: "outgoing", word: "soap", attrs: soapAttributes, convert: (*converter).soap},
		{family: familyWebSocket, names: []string{"outgoing_wsx", "outconn_wsx", "outgoing_websockets"}, kind: "outgoing", word: "websocket", attrs: websocketAttributes, convert: (*converter).websocket},
		{family: familySMB, names: []string{"smb", "outconn_smb", "outgoing_smb"}, kind: "outgoing", word: "smb", attrs: fileServerAttributes, convert: (*converter).smb},
		{family: familyMLLP, names: []string{"outgoing_mllp", "outgoing_hl7_mllp", "outconn_hl7_mllp"}, kind: "outgoing", word: "mllp", attrs: mllpAttributes, convert: (*converter).mllp},
		{family: familyMLLPChannel, names: []string{"channel_mllp", "channel_hl7_mllp"}, kind: "channel", word: "mllp", attrs: mllpChannelAttributes, convert: (*converter).mllpChannel},
		{family: familySOAPChannel, names: []string{"channel_soap"}, kind: "channel", word: "soap", attrs: soapChannelAttributes, convert: (*converter).soapChannel},
		{family: familyWebSocketChannel, names: []string{"web_socket", "channel_wsx", "channel_websockets"}, kind: "channel", word: "websocket", attrs: websocketChannelAttributes, convert: (*converter).websocketChannel},
		{family: familyAMQPChannel, names: []string{"channel_amqp"}, kind: "channel", word: "amqp", attrs: amqpChannelAttributes, convert: (*converter).amqpChannel},
		{family: familyFileChannel, names: []string{"channel_file_transfer"}, kind: "channel", word: "file", attrs: fileTransferAttributes, convert: (*converter).fileTransfer},
		{family: familyKafkaChannel, names: []string{"channel_kafka"}, kind: "channel", word: "kafka", attrs: kafkaChannelAttributes, convert: (*converter).kafkaChannel},
		{family: familySubscription, names: []string{"pubsub_subscription", "pubsub_sub"}, kind: "channel", word: "topic", attrs: subscriptionAttributes, convert: (*converter).subscription},
		{family: familyTopic, names: []string{"pubsub_topic"}, attrs: topicAttributes},
		{family: familyPermission, names: []string{"pubsub_permission"}, attrs: permissionAttributes},
		{family: familyEndpoint, names: []string{"pubsub_endpoint"}, attrs: endpointAttributes},
	}
}

// typeOf finds a type by its section; nil when it is not known.
func typeOf(section string) *objectType {
	for _, t := range types() {
		if slices.Contains(t.names, section) {
			return &t
		}
	}
	for _, t := range leftTypes() {
		if slices.Contains(t.names, section) {
			return &t
		}
	}
	return nil
}

// unknownType says that a section is not known, and which one may be meant.
func unknownType(section string) string {
	var known []string
	for _, t := range slices.Concat(types(), leftTypes()) {
		known = append(known, t.names...)
	}
	if near := odb.Nearest(section, known); near != "" {
		return fmt.Sprintf("%q is not a known enmasse type; did you mean %q?", shown(section), near)
	}
	return fmt.Sprintf("%q is not a known enmasse type", shown(section))
}
