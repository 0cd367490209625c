package model

// List adds the elements of a list that meet a condition, in an order, as $NAME[]. With Pick, it adds one as $NAME.
type List struct {
	From  string     `json:"from" holds:"path"`
	Where *Condition `json:"where,omitempty"`
	Sort  []Sort     `json:"sort,omitempty"`

	// By combines the elements with equal values. Each element of the result has those, $NAME for each total, and $rows.
	By     []string `json:"by,omitempty" holds:"path"`
	Totals []Total  `json:"totals,omitempty"`

	Pick      string `json:"pick,omitempty"`       // only, which rejects a record with several; first or last
	OnMissing string `json:"on_missing,omitempty"` // with Pick: reject (the default), skip or empty
}

// IndexField is the position of an element in its list, from 1.
const IndexField = "$index"
