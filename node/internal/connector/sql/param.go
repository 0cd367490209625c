package sql

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/node/library/ordered"
)

// decimal is a number that no integer holds, as its text.
type decimal string

// placeholder writes the place of the n-th value (from 1).
type placeholder func(n int) string

// shape is a statement in the database's own words.
type shape struct {
	text    string
	names   []string // the parameters in the order of the values
	keyword string
	traits

	places      map[string]int // the first position of each name in names
	description string         // for traces; see [withoutValues]
	banned      bool           // it would change a pooled session
	control     string         // see [tsqlBatch]
}

// shapeOf writes st with the database's own placeholders. Where once is set, a name
// that occurs twice is one placeholder.
func shapeOf(st parsedSQL, mark placeholder, once bool) *shape {
	var b strings.Builder
	sh := &shape{keyword: st.keyword, traits: st.traits, control: st.batch.control, places: map[string]int{}}
	for i, p := range st.parts {
		if p.name == "" {
			b.WriteString(p.text)
			continue
		}
		n, known := sh.places[p.name]
		if !known {
			sh.places[p.name] = len(sh.names)
		}
		if !known || !once {
			n = len(sh.names)
			sh.names = append(sh.names, p.name)
		}
		if i > 0 && endsInName(st.parts[i-1]) {
			b.WriteByte(' ') // else "a:b" would become the name a$1
		}
		b.WriteString(mark(n + 1))
		if i+1 < len(st.parts) && strings.HasPrefix(st.parts[i+1].text, "$") {
			b.WriteByte(' ')
		}
	}
	sh.text = b.String()
	return sh
}

// values puts params in their order. Every parameter must have a value and every
// value a parameter.
func (sh *shape) values(params map[string]any) ([]any, error) {
	values := make([]any, len(sh.names))
	for i, name := range sh.names {
		v, ok := params[name]
		if !ok {
			return nil, matchParams(sh.names, params)
		}
		values[i] = v
	}
	if len(sh.places) != len(params) {
		return nil, matchParams(sh.names, params)
	}
	return values, nil
}

func endsInName(p part) bool {
	return p.name != "" || p.text != "" && isNamePart(p.text[len(p.text)-1])
}

// matchParams reports parameters that are missing or left over.
func matchParams(names []string, params map[string]any) error {
	used := map[string]bool{}
	for _, name := range names {
		used[name] = true
	}
	var missing, unused []string
	for _, name := range slices.Sorted(maps.Keys(used)) {
		if _, ok := params[name]; !ok {
			missing = append(missing, ":"+name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(params)) {
		if !used[name] {
			unused = append(unused, strconv.Quote(name))
		}
	}
	switch {
	case len(missing) > 0:
		return fmt.Errorf("params has no value for %s", strings.Join(missing, ", "))
	case len(unused) > 0:
		return fmt.Errorf("the statement does not use the parameter %s in params", strings.Join(unused, ", "))
	}
	return nil
}

// paramsFromJSON reads the params object of an operation.
func paramsFromJSON(raw map[string]json.RawMessage) (map[string]any, error) {
	params := make(map[string]any, len(raw))
	for name, text := range raw {
		read := paramFromJSON
		if len(text) > 0 && text[0] == '[' {
			read = listFromJSON
		}
		v, err := read(text)
		if err != nil {
			return nil, fmt.Errorf("the parameter :%s %w", name, err)
		}
		params[name] = v
	}
	return params, nil
}

func paramFromJSON(text json.RawMessage) (any, error) {
	if len(text) == 0 {
		return nil, nil
	}
	switch text[0] {
	case '[':
		return nil, errors.New("is an array, but a single value is required here; for a JSON column, use JSON.stringify")
	case '{':
		var bytes struct {
			Base64 *string `json:"base64"`
		}
		if err := json.Unmarshal(text, &bytes); err != nil || bytes.Base64 == nil {
			return nil, errors.New(`is an object; the only object allowed is {"base64": "…"}, for binary data; for a JSON column, use JSON.stringify`)
		}
		b, err := base64.StdEncoding.DecodeString(*bytes.Base64)
		if err != nil {
			return nil, errors.New("is not valid base64")
		}
		return b, nil
	case 'n':
		return nil, nil
	case 't', 'f':
		return text[0] == 't', nil
	case '"':
		s, _ := ordered.Text(text)
		return s, nil
	}
	return numberParam(string(text)), nil
}

// plain returns the number's text; a whole number has no exponent, since columns of
// integers take none.
func (d decimal) plain() string {
	if strings.ContainsAny(string(d), "eE") && len(d) < 30 {
		if f, err := strconv.ParseFloat(string(d), 64); err == nil && f == math.Trunc(f) && math.Abs(f) <= maxExact {
			return strconv.FormatInt(int64(f), 10)
		}
	}
	return string(d)
}

// numberParam reads a JSON number: exact integers as such, others as decimals.
func numberParam(text string) any {
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return n
	}
	return decimal(text)
}

// plainParam turns what Go code may hand in into one of nil, bool, int64,
// decimal, string, []byte and time.Time.
func plainParam(v any) (any, error) {
	switch v := v.(type) {
	case nil, bool, int64, decimal, string, []byte, time.Time:
		return v, nil
	case json.Number:
		if !json.Valid([]byte(v)) {
			return nil, fmt.Errorf("is %q, which is not a number", string(v))
		}
		return numberParam(string(v)), nil
	case int:
		return int64(v), nil
	case int32:
		return int64(v), nil
	case uint32:
		return int64(v), nil
	case uint64:
		return numberParam(strconv.FormatUint(v, 10)), nil
	case float32:
		return plainFloat(float64(v), 32)
	case float64:
		return plainFloat(v, 64)
	}
	return nil, fmt.Errorf("has the unsupported type %T; use nil, bool, a number, string, []byte or time.Time", v)
}

func plainFloat(f float64, bits int) (any, error) {
	if math.IsNaN(f) || math.IsInf(f, 0) {
		return nil, errors.New("is not a finite number")
	}
	return numberParam(strconv.FormatFloat(f, 'g', -1, bits)), nil
}
