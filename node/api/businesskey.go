package api

// BusinessKey is a named value, such as an order number, by which a message can be found.
type BusinessKey struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}
