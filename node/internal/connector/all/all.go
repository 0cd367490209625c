// Package all is the list of the protocols that a node speaks.
package all

import (
	"context"
	"crypto/tls"
	"log/slog"
	"net"

	"github.com/prometheus/client_golang/prometheus"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/amqp"
	"signalbox.internal/node/internal/connector/folder"
	"signalbox.internal/node/internal/connector/ftp"
	"signalbox.internal/node/internal/connector/http"
	"signalbox.internal/node/internal/connector/imap"
	"signalbox.internal/node/internal/connector/kafka"
	"signalbox.internal/node/internal/connector/ldap"
	"signalbox.internal/node/internal/connector/modbus"
	"signalbox.internal/node/internal/connector/mqtt"
	"signalbox.internal/node/internal/connector/opcua"
	"signalbox.internal/node/internal/connector/redis"
	"signalbox.internal/node/internal/connector/s3"
	"signalbox.internal/node/internal/connector/sftp"
	"signalbox.internal/node/internal/connector/smb"
	"signalbox.internal/node/internal/connector/smtp"
	"signalbox.internal/node/internal/connector/sql"
	"signalbox.internal/node/internal/connector/tcp"
	"signalbox.internal/node/internal/connector/websocket"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
)

// Config is what connectors need of the node besides their definitions.
type Config struct {
	DataFolder string   // of SQLite files and of nothing else; made when missing
	Files      string   // folder of the node's own for files; made when missing
	FileRoots  []string // other folders whose files definitions may use
	Node       string   // name of the node

	Registerer prometheus.Registerer // may be nil
	Spool      *service.Spool        // stores downloads; may be nil
	Tracer     *trace.Tracer         // receives failures that follow their call; may be nil

	// For channels that listen; see [tcp.Config].
	Listen func(ctx context.Context, address string) (net.Listener, error)
	TLS    func() (config *tls.Config, required bool)
	Log    *slog.Logger
}

// Declare adds the settings of all protocols to the definitions that this process accepts; see
// [connector.Declare].
func Declare() error { return connector.Declare(Connectors(Config{})) }

// Connectors returns the protocols. One more is a line here.
func Connectors(cfg Config) []connector.Connector {
	return []connector.Connector{
		http.Connector{},
		amqp.Connector{},
		kafka.Connector{},
		sql.Connector{Files: cfg.DataFolder},
		ldap.Connector{},
		redis.Connector{},
		mqtt.New(cfg.Registerer),
		smtp.Connector{},
		imap.Connector{},
		folder.Connector{Own: cfg.Files, Roots: cfg.FileRoots, Node: cfg.Node},
		sftp.Connector{Spool: cfg.Spool},
		ftp.Connector{Spool: cfg.Spool},
		smb.Connector{Spool: cfg.Spool},
		s3.Connector{Spool: cfg.Spool},
		websocket.Connector{},
		tcp.New(tcp.Config{Listen: cfg.Listen, TLS: cfg.TLS, Registerer: cfg.Registerer, Tracer: cfg.Tracer, Log: cfg.Log}),
		modbus.New(),
		opcua.Connector{},
	}
}
