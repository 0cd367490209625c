package sql

import (
	"cmp"
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"net"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"

	mssql "github.com/microsoft/go-mssqldb"
	"github.com/microsoft/go-mssqldb/msdsn"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/api/failure"
	"signalbox.internal/node/internal/connector"
)

// openSQLServer connects to Microsoft SQL Server or Azure SQL.
func openSQLServer(cfg sqlConfig) (connectFunc, dialect, error) {
	conf, instance, err := sqlServerConfig(cfg)
	if err != nil {
		return nil, dialect{}, err
	}
	return func(ctx context.Context) (_ driver.Conn, err error) {
		conf := conf
		if conf.Password, err = cfg.password(); err != nil {
			return nil, err
		}
		if conf.Encryption != msdsn.EncryptionDisabled {
			if conf.TLSConfig, err = cfg.clientTLS(conf.Host); err != nil {
				return nil, connector.AtStep(connector.StepTLS, err)
			}
			// The server expects one TLS record per packet. The driver omits this in strict mode.
			conf.TLSConfig.DynamicRecordSizingDisabled = true
		}
		if instance != "" && conf.Port == 0 {
			if conf.Port, err = instancePort(ctx, cfg, conf.Host, instance); err != nil {
				return nil, err
			}
		}
		return connectSQLServer(ctx, conf, &sqlServerSocket{dial: cfg.dial})
	}, sqlServerDialect(), nil
}

// sqlServerConfig reads the definition. It uses no connection string, so no value can add a setting.
func sqlServerConfig(cfg sqlConfig) (conf msdsn.Config, instance string, err error) {
	spec := cfg.spec
	host, instance, named := strings.Cut(spec.Host, `\`)
	badInstance := named && (instance == "" || len(instance) > 32)
	if host == "" || strings.ContainsAny(spec.Host, ",;/ \x00") || badInstance {
		return conf, "", fmt.Errorf(`the host %q must be HOST or HOST\INSTANCE; put a port in the field port`, spec.Host)
	}
	conf = msdsn.Config{
		Host: host, Port: uint64(spec.Port), Database: spec.Database, User: spec.Username, //nolint:gosec // the port is validated
		AppName: cmp.Or(spec.Options["application_name"], "signalbox"), Protocols: []string{"tcp"}, DialTimeout: -1,
		HostInCertificateProvided: spec.TLS.ServerName != "", DisableRetry: true, NoTraceID: true,
		Encoding: msdsn.EncodeParameters{Timezone: time.UTC},
	}
	if strings.Contains(spec.Username, `\`) { // on Windows, the default would be SSPI
		conf.Parameters = map[string]string{"authenticator": "ntlm"}
	}
	modes := map[string]msdsn.Encryption{"true": msdsn.EncryptionRequired, "strict": msdsn.EncryptionStrict, "false": msdsn.EncryptionDisabled}
	var known bool
	if conf.Encryption, known = modes[cmp.Or(spec.Options["encrypt"], "true")]; !known {
		return conf, "", fmt.Errorf("the option encrypt is %q; expected true, strict or false", spec.Options["encrypt"])
	}
	switch intent := spec.Options["application_intent"]; intent {
	case "", "ReadWrite":
	case "ReadOnly":
		conf.ReadOnlyIntent = true
	default:
		return conf, "", fmt.Errorf("the option application_intent is %q; expected ReadWrite or ReadOnly", intent)
	}
	return conf, instance, nil
}

var browserPort = regexp.MustCompile(`;tcp;(\d{1,5});`)

// instancePort asks the SQL Server Browser for the port of an instance. The driver's own lookup
// hides its errors, including those of the address guard.
func instancePort(ctx context.Context, cfg sqlConfig, host, instance string) (uint64, error) {
	conn, err := cfg.dial(ctx, "udp", net.JoinHostPort(host, "1434"))
	if err != nil {
		return 0, dialFailure(err)
	}
	defer conn.Close() //nolint:errcheck // nothing is pending
	// Half of the time leaves this error enough to precede the general timeout.
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(cfg.spec.ConnectTimeout.Std()/2, 5*time.Second))
	defer cancel()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	response, n := make([]byte, 2048), 0
	if _, err = conn.Write([]byte("\x04" + instance + "\x00")); err == nil {
		n, err = conn.Read(response)
	}
	problem := "did not respond on UDP port 1434, or does not know the instance " + instance
	if err == nil {
		problem = "reports no TCP port for the instance " + instance
		if match := browserPort.FindSubmatch(response[:n]); match != nil && response[0] == 5 {
			if port, err := strconv.ParseUint(string(match[1]), 10, 16); err == nil && port > 0 {
				return port, nil
			}
		}
	}
	return 0, connector.AtStep(connector.StepTCP,
		fmt.Errorf("the SQL Server Browser on %s %s; enable TCP/IP for the instance and start the Browser, or set port", host, problem))
}

func dialFailure(err error) error {
	if _, unresolved := errors.AsType[*net.DNSError](err); unresolved {
		return connector.AtStep(connector.StepDNS, err)
	}
	return connector.AtStep(connector.StepTCP, err)
}

// connectSQLServer logs in. The driver ignores ctx in its handshakes, so the socket is closed instead.
func connectSQLServer(ctx context.Context, conf msdsn.Config, socket *sqlServerSocket) (driver.Conn, error) {
	inner := mssql.NewConnectorConfig(conf)
	inner.Dialer = socket
	stop := context.AfterFunc(ctx, socket.cut)
	var conn driver.Conn
	err := withoutPanic(func() (err error) {
		conn, err = inner.Connect(ctx)
		return err
	})
	if c, ok := conn.(*mssql.Conn); stop() && ok && err == nil {
		return &sqlServerSession{inner: c, socket: socket, used: time.Now()}, nil
	}
	socket.cut()
	return nil, sqlServerLoginFailure(cmp.Or(socket.failed, err, ctx.Err()))
}

// sqlServerLoginFailure names the step. The driver reports TLS errors only as text.
func sqlServerLoginFailure(err error) error {
	f, fromDB := sqlServerFault(err)
	switch text := err.Error(); {
	case f.denied || errors.As(err, new(*connector.StepError)):
		return err
	case f.number == 4060 || f.number == 916:
		return connector.AtStep(connector.StepPermission, failure.New(f.message+" Check database, and that the login has a user in it", base.NewCause(base.CauseDatabaseMissing)))
	case fromDB:
		return connector.AtStep(connector.StepLogin, errors.New(f.message))
	case strings.Contains(text, "failed to verify certificate"):
		return connector.AtStep(connector.StepTLS, fmt.Errorf("%w; set tls.ca and tls.server_name, or tls.skip_verify for the self-signed certificate that SQL Server generates", err))
	case strings.Contains(text, "TLS Handshake") || strings.Contains(text, "does not support encryption"):
		return connector.AtStep(connector.StepTLS, fmt.Errorf("%w; check that the server supports TLS 1.2, and the option encrypt", err))
	}
	return connector.AtStep(connector.StepLogin, fmt.Errorf("%w; check that this is the port of SQL Server, and the option encrypt", err))
}

// sqlServerSocket dials for the driver, also when the server redirects it, and can close the socket.
type sqlServerSocket struct {
	dial   func(ctx context.Context, network, address string) (net.Conn, error)
	failed error // of dialing

	mu     sync.Mutex
	conn   net.Conn
	closed bool
}

// HostName implements [mssql.HostDialer], which makes the driver leave name resolution to dial.
func (*sqlServerSocket) HostName() string { return "" }

// DialContext implements [mssql.Dialer].
func (s *sqlServerSocket) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := s.dial(ctx, network, address)
	if err != nil {
		s.failed = dialFailure(err)
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.conn = conn
	if s.closed {
		return nil, errors.Join(net.ErrClosed, conn.Close())
	}
	return conn, nil
}

func (s *sqlServerSocket) cut() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closed = true
	if s.conn != nil {
		_ = s.conn.Close()
	}
}

func (s *sqlServerSocket) isCut() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.closed
}
