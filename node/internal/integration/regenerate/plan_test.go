package regenerate

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestReleasedMapperPackages(t *testing.T) {
	for _, name := range []string{"csv", "http", "json", "openapi", "soap", "sql"} {
		t.Run(name, func(t *testing.T) {
			var released struct {
				Package struct {
					Files map[string]struct{ Text string }
				}
			}
			text, err := os.ReadFile("../../../../build/released/3e6959c/mapper/" + name + ".json")
			if err != nil || json.Unmarshal(text, &released) != nil {
				t.Fatalf("read the package: %v", err)
			}
			dir := t.TempDir()
			for path, file := range released.Package.Files {
				writeFile(filepath.Join(dir, path), []byte(file.Text))
			}
			plan, err := NewPlan(dir)
			if err != nil {
				t.Fatal(err)
			}
			if !plan.Converts || len(plan.Edited) > 0 || !strings.Contains(plan.Warnings[0], "channel was not found") {
				t.Errorf("converts: %v, edited: %v, warnings: %v", plan.Converts, plan.Edited, plan.Warnings)
			}
			if err := plan.Write(); err != nil {
				t.Fatal(err)
			}
			if _, err := os.Stat(filepath.Join(dir, "src", "convert.ts")); err == nil {
				t.Error("the old conversions remain")
			}
			if plan, err = NewPlan(dir); err != nil || plan.Converts || len(plan.Before)+len(plan.After) > 0 {
				t.Errorf("the second plan is %+v, %v", plan, err)
			}
		})
	}
}
