package admin_test

import (
	"signalbox.internal/node/internal/integration/integrationadmin"
	"signalbox.internal/node/internal/ops/backup/backupadmin"
	"signalbox.internal/node/internal/ops/clusterview/nodeadmin"
	"signalbox.internal/node/internal/ops/clusterview/statusadmin"
	"signalbox.internal/node/internal/ops/deployplan/serviceadmin"
	"signalbox.internal/node/internal/ops/joining/joinadmin"
	"signalbox.internal/node/internal/ops/rolling/restartadmin"
	"signalbox.internal/node/internal/storage/placement/placementadmin"
	"signalbox.internal/node/internal/telemetry/diagnostics/supportadmin"
	"signalbox.internal/node/internal/telemetry/logstore/logadmin"
	"signalbox.internal/node/internal/telemetry/messagelog/messageadmin"
	"signalbox.internal/node/internal/traffic/channel/channeladmin"
	"signalbox.internal/node/internal/traffic/outgoing/connectionadmin"
	"signalbox.internal/node/internal/traffic/outgoing/deviceadmin"
	"signalbox.internal/node/internal/traffic/topics/topicadmin"
)

// The interfaces of the stubs that implement several; see stubbedOperations.

type BoxInterfaces interface {
	statusadmin.Cluster
	nodeadmin.Nodes
	nodeadmin.Balancer
	placementadmin.ODB
	placementadmin.Cluster
	placementadmin.Replicas
	supportadmin.Diagnosis
	supportadmin.Cluster
	messageadmin.Cluster
	restartadmin.Restarts
	logadmin.Logs
	backupadmin.Backups
	joinadmin.Admission
	serviceadmin.Deployer
	connectionadmin.Pinger
}

type MessagesInterfaces interface {
	messageadmin.Messages
	channeladmin.Messages
	supportadmin.Messages
	integrationadmin.Messages
}

type EchoObjectsInterfaces interface {
	channeladmin.Channels
	connectionadmin.Tester
}

type NoDevicesInterfaces interface {
	deviceadmin.Modbus
	deviceadmin.Browser
}

type NoTopicsInterfaces interface {
	topicadmin.Topics
	topicadmin.Queues
}
