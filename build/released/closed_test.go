package released_test

import (
	"go/types"
	"slices"
	"strings"
	"testing"
)

// growing are the public packages that may gain stable names, with the subpackages of those that end
// in a slash. Package odb gains the types of new definitions.
var growing = []string{"node/admin/client", "node/cli", "node/library/", "node/nodetest", "node/sdk/", "node/service", "odb"}

// additionsFile lists the names that the other public packages have gained since their baselines.
const additionsFile = "testdata/additions.txt"

// TestGoAPIDoesNotGrow rejects a new exported name or method in a closed package, because it could never
// be removed. Structs can gain fields.
func TestGoAPIDoesNotGrow(t *testing.T) {
	t.Parallel()
	current := load(t, "../..", publicPackages...)
	released := map[string]bool{}
	for _, release := range releasesWith(t, baselineFile) {
		baseline, err := typeCheck(current, "api", string(readFile(t, release, baselineFile)))
		must(t, err)
		for _, name := range exportedNames(baseline) {
			released[name] = true
		}
	}
	listed := strings.Fields(string(readFile(t, ".", additionsFile)))
	for _, dir := range publicPackages {
		if slices.ContainsFunc(growing, func(open string) bool {
			return dir == open || strings.HasSuffix(open, "/") && strings.HasPrefix(dir+"/", open)
		}) {
			continue
		}
		pkg := mustImport(t, current, module+"/"+dir)
		for _, name := range exportedNames(pkg) {
			if !released[exportedPrefix(pkg.Path())+name] && !slices.Contains(listed, dir+"."+name) {
				t.Errorf("%s.%s is new in a package that is closed to additions: put it into node/wire or an internal package. "+
					"If another package cannot do without it, list it in build/released/%s", dir, name, additionsFile)
			}
		}
	}
}

// exportedNames returns a package's exported names, and its types' methods as TYPE.METHOD.
func exportedNames(pkg *types.Package) (names []string) {
	for _, obj := range exported(pkg) {
		names = append(names, obj.Name())
		typeName, isType := obj.(*types.TypeName)
		if !isType {
			continue
		}
		for method := range types.NewMethodSet(types.NewPointer(typeName.Type())).Methods() {
			if method.Obj().Exported() {
				names = append(names, obj.Name()+"."+method.Obj().Name())
			}
		}
	}
	return names
}
