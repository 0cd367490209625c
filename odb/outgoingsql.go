package odb

import (
	"slices"
	"strings"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var (
	sqliteNoServer      = message.Template{Code: "sqlite_no_server", Text: "host, port, username and password do not apply to sqlite"}
	sqliteFileName      = message.Template{Code: "sqlite_file_name", Text: "for sqlite, must be a plain file name in the node's data_folder"}
	sqlserverUser       = message.Template{Code: "sqlserver_user", Text: `is required for sqlserver; use a SQL login, or DOMAIN\USER`}
	sqlOptionUnknown    = message.Template{Code: "sql_option_unknown", Text: "is not allowed for {driver}; valid options are {values}"}
	sqliteInapplicable  = message.Template{Code: "sqlite_inapplicable", Text: "does not apply to sqlite"}
	sqlOptionAgainstTLS = message.Template{Code: "sql_option_against_tls", Text: "contradicts the settings in tls; remove it, or set it to {choices}"}
)

// OptionPrepare is the option of PostgreSQL that says whether statements are
// prepared: true, or false for a PgBouncer that cannot keep them.
const OptionPrepare = "prepare"

// sqlOptions are the driver options that may be set: none of them can name a
// file, a command or a class to load.
func sqlOptions(driver string) []string {
	return map[string][]string{
		"sqlserver": {"encrypt", "application_name", "application_intent"},
		"sqlite":    {"journal_mode", "synchronous", "busy_timeout", "foreign_keys"},
		"postgres":  {"sslmode", "application_name", "search_path", "timezone", "statement_timeout", "target_session_attrs", OptionPrepare},
		"mysql":     {"tls", "charset", "collation", "time_zone", "sql_mode"},
		"oracle":    {"SSL", "SSL VERIFY", "SID", "PREFETCH_ROWS", "LOB FETCH"},
	}[driver]
}

func (s *OutgoingSpec) validateSQL(f *Faults) {
	if s.Driver == "sqlite" {
		if s.Host != "" || s.Port != 0 || s.Username != "" || !s.Password.IsZero() {
			f.Report("/host", sqliteNoServer.New())
		}
		if strings.ContainsAny(s.Database, "/\\\x00:?") || strings.HasPrefix(s.Database, ".") {
			f.Report("/database", sqliteFileName.New().Extended(", got %q", s.Database))
		}
	} else if s.Host == "" {
		f.Report("/host", invalid.FieldRequired.New("field", "host").Extended(" for %s", s.Driver))
	}
	if s.Driver == "sqlserver" && s.Username == "" {
		f.Report("/username", sqlserverUser.New())
	}
	s.validateSQLTLS(f)
	allowed := sqlOptions(s.Driver)
	for _, name := range sortedKeys(s.Options) {
		if !slices.Contains(allowed, name) {
			f.Report("/options/"+escapePointer(name), sqlOptionUnknown.New("driver", s.Driver, "values", strings.Join(allowed, ", ")))
		}
	}
	if s.QueryTimeout == 0 {
		f.Report("/query_timeout", invalid.Positive.New())
	}
}

// CustomTLS reports whether the definition has TLS settings other than the defaults. An SQL
// connection then requires TLS, whatever its driver does by default.
func (s *OutgoingSpec) CustomTLS() bool {
	r := &s.TLS
	return r.CA != "" || r.Cert != "" || r.ServerName != "" || r.SkipVerify || r.Legacy ||
		r.MinVersion != "" && r.MinVersion != "1.2" || r.MaxVersion == "1.2"
}

// validateSQLTLS rejects driver options that contradict the TLS settings.
func (s *OutgoingSpec) validateSQLTLS(f *Faults) {
	s.TLS.rejectMode(f, "the driver's options decide whether TLS is used")
	if !s.CustomTLS() {
		return
	}
	if s.Driver == "sqlite" {
		f.Report("/tls", sqliteInapplicable.New())
		return
	}
	compatible := map[string][]string{
		"sslmode": {"verify-full", "verify-ca"}, "tls": {"true"}, "SSL": {"true"}, "SSL VERIFY": {"true"}, "encrypt": {"true", "strict"},
	}
	for _, name := range sortedKeys(s.Options) {
		if values := compatible[name]; values != nil && !slices.Contains(values, strings.ToLower(s.Options[name])) {
			f.Report("/options/"+escapePointer(name), sqlOptionAgainstTLS.New("choices", strings.Join(values, " or ")))
		}
	}
}
