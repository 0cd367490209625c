package convert

// Order returns the comparison for sorting values of a field type. They must be in plain notation, and not empty. It
// agrees with [Comparison].
func Order(valueType string) func(a, b string) int {
	compare, ok := orders[valueType]
	if !ok {
		return CompareText
	}
	return func(a, b string) int {
		found, err := compare(a, b)
		if err != nil || found == unordered {
			return CompareText(a, b)
		}
		return found
	}
}
