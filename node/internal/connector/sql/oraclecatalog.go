package sql

import (
	"context"
	"slices"
	"strings"
)

const (
	currentSchema = "SYS_CONTEXT('USERENV', 'CURRENT_SCHEMA')"
	// maxSynonyms bounds a chain of synonyms, which can be circular.
	maxSynonyms = 8
)

// oracleTypes returns the type of the column or procedure argument that each parameter is for.
func oracleTypes(ctx context.Context, on execer, words, written []string) ([]string, error) {
	var columns []columnType
	for _, t := range tablesOf(words, written) {
		found, err := oracleLookUp(ctx, on, t, "SELECT column_name, data_type, column_id FROM all_tab_columns WHERE table_name = UPPER(:1)")
		if err != nil {
			return nil, err
		}
		columns = append(columns, found...)
	}
	targets, arguments := targetsOf(words), map[string][]columnType{}
	var types []string
	for i, word := range words {
		if !isParam(word) {
			continue
		}
		typeName := typeOf(targets[len(types)], columns)
		if name, argument := argumentAt(words, i); typeName == "" && name != nil {
			key := strings.Join(name, ".")
			if _, known := arguments[key]; !known {
				found, err := oracleArguments(ctx, on, name)
				if err != nil {
					return nil, err
				}
				arguments[key] = found
			}
			typeName = typeOf(argument, arguments[key])
		}
		types = append(types, typeName)
	}
	return types, nil
}

// argumentAt returns the parts of the routine's name if the parameter at i is a whole argument of
// a call, and which argument it is.
func argumentAt(words []string, i int) (name []string, argument target) {
	start := i - 1
	if i >= 3 && words[i-2] == "=" && words[i-1] == ">" {
		argument.column, start = words[i-3], i-4
	}
	if start < 1 || i+1 == len(words) || !strings.Contains("(,", words[start]) || !strings.Contains(",)", words[i+1]) {
		return nil, target{}
	}
	open, place := start, 1
	for depth := 0; open > 0 && (depth > 0 || words[open] != "("); open-- {
		switch {
		case words[open] == ")":
			depth++
		case words[open] == "(":
			depth--
		case words[open] == "," && depth == 0:
			place++
		}
	}
	if open == 0 || words[open-1] == "values" || words[open-1] == "in" {
		return nil, target{}
	}
	for at := open - 1; at >= 0 && isWord(words[at]); at -= 2 {
		name = slices.Insert(name, 0, words[at])
		if at == 0 || words[at-1] != "." {
			break
		}
	}
	if argument.column == "" {
		argument.place = place
	}
	return name, argument
}

// oracleArguments returns the arguments of [[SCHEMA.]PACKAGE.]ROUTINE or SCHEMA.ROUTINE.
func oracleArguments(ctx context.Context, on execer, name []string) ([]columnType, error) {
	const query = "SELECT argument_name, data_type, position FROM all_arguments WHERE argument_name IS NOT NULL AND data_level = 0 AND "
	const inPackage, standalone = query + "package_name = UPPER(:1) AND object_name = UPPER(:2)", query + "package_name IS NULL AND object_name = UPPER(:1)"
	switch len(name) {
	case 1:
		return oracleLookUp(ctx, on, tableName{name: name[0]}, standalone)
	case 2:
		if found, err := oracleLookUp(ctx, on, tableName{name: name[0]}, inPackage, name[1]); err != nil || len(found) > 0 {
			return found, err
		}
		return oracleLookUp(ctx, on, tableName{schema: name[0], name: name[1]}, standalone)
	}
	return oracleLookUp(ctx, on, tableName{schema: name[0], name: name[1]}, inPackage, name[2])
}

// oracleLookUp runs a catalog query for an object, whose name is the query's first parameter.
// If there are no rows, it follows the private or public synonym of that name.
func oracleLookUp(ctx context.Context, on execer, t tableName, query string, more ...any) ([]columnType, error) {
	const synonyms = "SELECT table_name, table_owner, CASE owner WHEN 'PUBLIC' THEN 2 ELSE 1 END FROM all_synonyms " +
		"WHERE synonym_name = UPPER(:1) AND db_link IS NULL AND table_owner IS NOT NULL AND owner IN ("
	object := t
	for range maxSynonyms {
		owner, owners := currentSchema, currentSchema+", 'PUBLIC'"
		var schema []any
		if object.schema != "" {
			owner, owners, schema = []string{"UPPER(:2)", "UPPER(:3)"}[len(more)], "UPPER(:2)", []any{object.schema}
		}
		found, err := columnsIn(ctx, on, t, query+" AND owner = "+owner, slices.Concat([]any{object.name}, more, schema))
		if err != nil || len(found) > 0 {
			return found, err
		}
		next, err := columnsIn(ctx, on, t, synonyms+owners+") ORDER BY 3", append([]any{object.name}, schema...))
		if err != nil || len(next) == 0 {
			return nil, err
		}
		object = tableName{name: next[0].name, schema: next[0].typeName}
	}
	return nil, nil
}
