package sdk

// Variable decodes the current value of one of the cluster's variables into out. A variable that
// does not exist is an [*Error] with the code "variable.not_found".
func (c *Ctx) Variable(name string, out any) error {
	return c.Host("variable.get", map[string]any{"name": name}, out)
}
