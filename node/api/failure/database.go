package failure

import "signalbox.internal/node/api/base"

// bySQLState has the SQLSTATE values of PostgreSQL.
var bySQLState = map[string]string{
	"3D000": base.CauseDatabaseMissing,
	"42P01": base.CauseTableMissing,
	"42703": base.CauseColumnMissing,
	"42501": base.CausePermissionDenied,
	"53100": base.CauseDiskFull,
}

// byNumber has the error numbers of the other drivers.
var byNumber = map[string]map[int]string{
	"mysql": {
		1049: base.CauseDatabaseMissing, 1146: base.CauseTableMissing, 1054: base.CauseColumnMissing,
		1044: base.CausePermissionDenied, 1142: base.CausePermissionDenied, 1143: base.CausePermissionDenied,
	},
	"sqlserver": {
		4060: base.CauseDatabaseMissing, 208: base.CauseTableMissing, 207: base.CauseColumnMissing,
		229: base.CausePermissionDenied, 230: base.CausePermissionDenied, 262: base.CausePermissionDenied, 916: base.CausePermissionDenied,
	},
	"oracle": {
		12505: base.CauseDatabaseMissing, 12514: base.CauseDatabaseMissing, 942: base.CauseTableMissing, 904: base.CauseColumnMissing,
		1031: base.CausePermissionDenied, 1045: base.CausePermissionDenied,
	},
	"sqlite": {13: base.CauseDiskFull},
}

var byConstraint = map[string]string{
	"unique":      base.CauseDuplicateKey,
	"foreign_key": base.CauseReferenceMissing,
	"not_null":    base.CauseNullRejected,
	"check":       base.CauseCheckFailed,
}

// Database describes the error response of a database.
type Database struct {
	Driver      string
	SQLState    string
	Number      int
	Constraint  string // unique, foreign_key, not_null or check
	Unavailable bool   // the server accepts no work now
}

// Cause returns nil if the codes are not known.
func (d Database) Cause() *base.Cause {
	for _, code := range []string{byConstraint[d.Constraint], byNumber[d.Driver][d.Number], bySQLState[d.SQLState]} {
		if code != "" {
			return base.NewCause(code)
		}
	}
	if d.Unavailable {
		return base.NewCause(base.CauseDatabaseUnavailable)
	}
	return nil
}
