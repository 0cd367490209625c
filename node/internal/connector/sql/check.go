package sql

import (
	"encoding/json"
	"fmt"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
)

// Check validates the arguments of an operation as a node does before it contacts the database. It
// is for fakes, which have no driver, so it rejects only what every dialect rejects.
func Check(operation string, raw json.RawMessage) error {
	op, known := Connector{}.Operations()[operation]
	if !known {
		return fmt.Errorf("check SQL arguments: unknown operation %q", operation)
	}
	args, err := op.Decode(raw)
	if err != nil {
		return err
	}
	for _, d := range []struct {
		driver  string
		dialect dialect
	}{{"sqlite", sqliteDialect()}, {"oracle", oracleDialect()}, {"mysql", mysqlDialect("", time.UTC)}, {"sqlserver", sqlServerDialect()}, {"postgres", postgresDialect(true)}} {
		l := &link{name: args.Target(), spec: &odb.OutgoingSpec{Driver: d.driver}, dialect: d.dialect}
		if err = l.check(args); err == nil {
			break
		}
	}
	return err
}

func (s *link) check(args connector.Arguments) (err error) {
	switch a := args.(type) {
	case *manyArgs:
		_, _, err = s.bindMany(a, nil)
	case *arguments:
		_, err = s.bind(a.of(nil))
	case *queryArgs:
		_, err = s.bind(a.of(nil))
	case *openArgs:
		_, err = s.bind(a.of(nil))
	}
	return err
}
