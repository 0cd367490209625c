package engine

import "regexp"

var (
	serviceClass = regexp.MustCompile(`(?m)^class[ \t]+\w+[ \t]*\([^:]*(Service|Adapter)\s*[,)]|^[ \t]+def handle(_[A-Z]+)?\(self\b`)
	testCode     = regexp.MustCompile(`(?m)^[ \t]*((async[ \t]+)?def[ \t]+test|(from|import)[ \t]+(unittest|pytest|zato_testing|signalbox)\b)`)
)

// HasZatoService reports whether Python code appears to define a Zato service class.
func HasZatoService(text []byte) bool { return serviceClass.Match(text) }

// IsZatoServiceFile reports whether a file is named like a test, but has Zato services instead of
// tests. Zato deploys files of any name.
func IsZatoServiceFile(name string, text []byte) bool {
	return IsPythonTest(name) && HasZatoService(text) && !testCode.Match(text)
}

// PythonSources returns the sorted names of the files that can declare Python services.
func (s Source) PythonSources() []string {
	return s.Names(func(name string) bool { return IsPythonSource(name) || IsZatoServiceFile(name, s.Files[name]) })
}

// PythonTests returns the sorted names of the files with Python tests.
func (s Source) PythonTests() []string {
	return s.Names(func(name string) bool { return IsPythonTest(name) && !IsZatoServiceFile(name, s.Files[name]) })
}
