package columns

// Function is the signature of a member of the SDK's fn.
type Function struct {
	Name     string
	Args     []string // field types, or any; those other than text and any must be converted to plain notation
	Min      int      // the number of required arguments
	Variadic bool     // the last argument repeats
	List     bool     // the argument is a path through a list, and is passed as an array
	Zone     bool     // the time zone is an additional first argument
	Result   string   // empty if it has the type of the arguments
}

// Functions are the functions of computed values, by their names in integration.yaml.
var Functions = map[string]Function{
	"add":      {Name: "add", Args: []string{"decimal", "decimal"}, Min: 2, Variadic: true, Result: "decimal"},
	"subtract": {Name: "subtract", Args: []string{"decimal", "decimal"}, Min: 2, Variadic: true, Result: "decimal"},
	"multiply": {Name: "multiply", Args: []string{"decimal", "decimal"}, Min: 2, Variadic: true, Result: "decimal"},
	"divide":   {Name: "divide", Args: []string{"decimal", "decimal", "integer"}, Min: 3, Result: "decimal"},
	"round":    {Name: "round", Args: []string{"decimal", "integer"}, Min: 2, Result: "decimal"},
	"abs":      {Name: "abs", Args: []string{"decimal"}, Min: 1, Result: "decimal"},

	"join":      {Name: "join", Args: []string{"text", "text"}, Min: 2, Variadic: true, Result: "text"},
	"prefix":    {Name: "prefix", Args: []string{"text", "text"}, Min: 2, Result: "text"},
	"upper":     {Name: "upper", Args: []string{"text"}, Min: 1, Result: "text"},
	"lower":     {Name: "lower", Args: []string{"text"}, Min: 1, Result: "text"},
	"length":    {Name: "length", Args: []string{"text"}, Min: 1, Result: "integer"},
	"substring": {Name: "substring", Args: []string{"text", "integer", "integer"}, Min: 2, Result: "text"},
	"replace":   {Name: "replace", Args: []string{"text", "text", "text"}, Min: 2, Result: "text"},
	"split":     {Name: "split", Args: []string{"text", "text", "integer"}, Min: 3, Result: "text"},
	"pad":       {Name: "pad", Args: []string{"text", "integer", "text"}, Min: 2, Result: "text"},
	"first":     {Name: "first", Args: []string{"any", "any"}, Min: 2, Variadic: true},

	"add_months":   {Name: "addMonths", Args: []string{"date", "integer"}, Min: 2, Result: "date"},
	"add_days":     {Name: "addDays", Args: []string{"date", "integer"}, Min: 2, Result: "date"},
	"add_hours":    {Name: "addHours", Args: []string{"datetime", "integer"}, Min: 2, Result: "datetime"},
	"add_minutes":  {Name: "addMinutes", Args: []string{"datetime", "integer"}, Min: 2, Result: "datetime"},
	"days_between": {Name: "daysBetween", Args: []string{"date", "date"}, Min: 2, Result: "integer"},
	"date_part":    {Name: "datePart", Args: []string{"datetime"}, Min: 1, Zone: true, Result: "date"},
	"format_date":  {Name: "formatDate", Args: []string{"datetime", "text"}, Min: 2, Zone: true, Result: "text"},

	"sum":   {Name: "sum", Args: []string{"decimal"}, Min: 1, List: true, Result: "decimal"},
	"min":   {Name: "min", Args: []string{"decimal"}, Min: 1, List: true, Result: "decimal"},
	"max":   {Name: "max", Args: []string{"decimal"}, Min: 1, List: true, Result: "decimal"},
	"count": {Name: "count", Args: []string{"any"}, Min: 1, List: true, Result: "integer"},
}
