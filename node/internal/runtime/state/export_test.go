package state

import "signalbox.internal/odb"

// Translator returns the translations of a table.
func Translator(table string) (func(from, to, code string) (string, bool, error), error) {
	d, err := newDictionary(odb.Definition{Name: "test"}, &odb.DictionarySpec{Table: table})
	if err != nil {
		return nil, err
	}
	return d.translate, nil
}
