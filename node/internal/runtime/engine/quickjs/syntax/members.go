package syntax

import (
	"regexp"
	"strconv"

	"github.com/evanw/esbuild/pkg/api"
)

// marker replaces the variables. The compiler knows their scopes, and that strings and comments have none.
const marker = "__signalboxVariable"

const accessSyntax = `(?:\?\.|\.)([\pL_$][\pL\pN_$]*)|(?:\?\.)?\[("(?:[^"\\]|\\.)*")\]`

var (
	access = regexp.MustCompile(accessSyntax)
	use    = regexp.MustCompile(marker + `((?:` + accessSyntax + `)*)`)
)

// Members returns the names that follow each use of the free variables in a valid expression: a and b for
// variable.a["b"], and none if the variable is used as a whole or with a computed name.
func Members(code string, variables ...string) (uses [][]string) {
	define := map[string]string{}
	for _, name := range variables {
		define[name] = marker
	}
	compiled := api.Transform("export default () => (\n"+code+"\n)", api.TransformOptions{Loader: api.LoaderTS, Define: define, Charset: api.CharsetUTF8})
	for _, found := range use.FindAllStringSubmatch(string(compiled.Code), -1) {
		var names []string
		for _, step := range access.FindAllStringSubmatch(found[1], -1) {
			name, err := strconv.Unquote(step[2])
			if err != nil {
				name = step[1]
			}
			if name == "" {
				break
			}
			names = append(names, name)
		}
		uses = append(uses, names)
	}
	return uses
}
