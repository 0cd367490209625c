package convert

import (
	"encoding/json"

	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// options are the settings of all factories. The SDK's types, such as NumberOptions, document them.
type options struct {
	label string        // names the field in a rejection
	given *value.Object // the settings as values

	Default   setting `json:"default"`
	Required  bool    `json:"required"`
	Nullable  bool    `json:"nullable"`
	MaxLength *int64  `json:"maxLength"`
	MaxBytes  *int64  `json:"maxBytes"`
	Exact     bool    `json:"exact"`
	As        string  `json:"as"`

	Values []string `json:"values"`
	Kind   string   `json:"kind"`

	Scale *int    `json:"scale"`
	Min   setting `json:"min"`
	Max   setting `json:"max"`

	Decimal string `json:"decimal"`
	Guessed bool   `json:"guessed"`
	Round   *int   `json:"round"`
	Zeros   string `json:"zeros"`
	Digits  *int   `json:"digits"`
	Int64   bool   `json:"int64"`
	// inRangeLength spares most numbers the comparison with Min and Max.
	inRangeLength int

	Read      *string `json:"read"`
	Zone      *string `json:"zone"`
	LocalZone string  `json:"localZone"`
	Unique    bool    `json:"unique"`
	Write     string  `json:"write"`
	Truncate  *int    `json:"truncate"`
}

// setting is a value in plain notation. Edited code may write it without quotes.
type setting string

// UnmarshalJSON implements [json.Unmarshaler].
func (s *setting) UnmarshalJSON(data []byte) error {
	if data[0] == '"' || data[0] == 'n' {
		return json.Unmarshal(data, (*string)(s))
	}
	*s = setting(data)
	return nil
}

// valueOr returns an option, or fallback if it is not set.
func valueOr[T any](option *T, fallback T) T {
	if option == nil {
		return fallback
	}
	return *option
}
