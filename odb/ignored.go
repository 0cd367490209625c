package odb

// IgnoredFields returns the fields of a valid spec that [Decode] accepts but drops, because the
// field on which they depend does not apply either.
func IgnoredFields(kind string, raw []byte) Faults {
	k, known := KindNamed(kind)
	tree, err := parseObject(raw)
	if !known || err != nil {
		return nil
	}
	var d decoder
	d.spec(tree, k.New())
	return d.ignored
}
