package deviceapi

// Register is a named Modbus register with the conversion of its value.
type Register struct {
	Name     string  `json:"name"`
	Register string  `json:"register"`        // TABLE:ADDRESS[:TYPE[:ORDER]], as in modbus.registers
	Scale    float64 `json:"scale,omitempty"` // 0 means 1
	Offset   float64 `json:"offset,omitempty"`
	Unit     string  `json:"unit,omitempty"`
	Deadband float64 `json:"deadband,omitempty"`
	Missing  string  `json:"missing,omitempty"` // raw numbers that mean "no value", separated by spaces
}

// RegisterQuery selects registers to read once.
type RegisterQuery struct {
	Node      string     `json:"node,omitempty"` // default: this node; a serial connection always uses its own
	Unit      int        `json:"unit,omitempty"` // 0 means that of the connection
	Registers []Register `json:"registers"`      // at most 200
}

// RegisterValues has one item per register of a [RegisterQuery], in the same order.
type RegisterValues struct {
	Node  string          `json:"node"`
	Items []RegisterValue `json:"items"`
}

// RegisterValue is the content of a register, or the reason why it has no value.
type RegisterValue struct {
	Name    string         `json:"name"`
	Words   []uint16       `json:"words,omitempty"`    // as the device sent them
	Raw     any            `json:"raw"`                // decoded, before scale and offset
	Value   any            `json:"value"`              // as a channel would deliver it
	Orders  map[string]any `json:"orders,omitempty"`   // Value in each byte order, for a number of 32 or 64 bits
	NoValue bool           `json:"no_value,omitempty"` // the register contains a no-value marker, which Error names
	Error   string         `json:"error,omitempty"`
}

// RegisterImport is a vendor's register list.
type RegisterImport struct {
	File    []byte            `json:"file"`              // CSV or xlsx, at most 2 MiB
	Options map[string]string `json:"options,omitempty"` // by the name of a [RegisterOption]
}

// RegisterList is a parsed register list. It has no rows while an option lacks its value.
type RegisterList struct {
	Options []RegisterOption `json:"options"`
	Ignored []string         `json:"ignored,omitempty"` // columns that are not used
	Rows    []RegisterRow    `json:"rows"`
}

// RegisterOption is a decision about how to read a register list.
type RegisterOption struct {
	Name    string   `json:"name"`
	Value   string   `json:"value"` // empty if the user must choose
	Choices []string `json:"choices"`
	Example string   `json:"example,omitempty"` // a cell that the option applies to
}

// RegisterRow is a row of a register list, with either a register or an error.
type RegisterRow struct {
	Row      int       `json:"row"`     // from 1
	Address  string    `json:"address"` // as written in the file
	Register *Register `json:"register,omitempty"`
	Error    string    `json:"error,omitempty"`
}
