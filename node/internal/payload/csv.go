package payload

import (
	"errors"

	"signalbox.internal/node/library"
	"signalbox.internal/odb"
)

// readCSV reads a table by the channel's rules; where they leave it open, by what
// Content-Type says and by the table itself. An error that another rule would mend
// names it.
func readCSV(body []byte, m Media, rules odb.CSVRules) (any, error) {
	o := library.CSVOptions{Delimiter: rules.Separator(), Quote: rules.Around(), NoHeader: m.noHeader, Charset: m.charset}
	switch rules.Header {
	case "present", "absent":
		o.NoHeader = rules.Header == "absent"
	}
	if rules.Charset != "" && rules.Charset != "auto" {
		o.Charset = rules.Charset
	}
	rows, err := library.ParseCSV(body, o)
	if e, ok := errors.AsType[*library.Error](err); ok {
		if details, ok := e.Details.(*library.Object); ok {
			if option, ok := details.Get("option"); ok {
				named := *e
				named.Message += "; see the channel setting csv." + option.(string)
				return nil, &named
			}
		}
	}
	return rows, err
}
