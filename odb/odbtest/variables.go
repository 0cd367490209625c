package odbtest

import (
	"testing"

	"signalbox.internal/odb"
)

func variable(name, value string) odb.Change { return create("variable", name, `{"value":`+value+`}`) }

const boundChannel = `{"path":{"var":"p"},"service":"s"}`

// hasPath checks the variable and the value of the path of channel c.
func (w *world) hasPath(name, path string) {
	w.Helper()
	w.holds("channel", "c", `{"$variables":{"/path":"`+path+`"},"path":{"var":"`+name+`"},"service":"s"}`)
}

func variableUsersFollow(_ *testing.T, w *world) {
	w.must(create("channel", "c", boundChannel), service("s"), variable("p", `"/one"`))
	w.hasPath("p", "/one")
	stale := w.spec("channel", "c")
	if rev := w.must(update("variable", "p", 1, `{"value":"/two"}`)); len(rev.Changes) != 2 {
		w.Errorf("the revision has the changes %+v, want the variable and its user", rev.Changes)
	}
	w.hasPath("p", "/two")
	w.must(update("channel", "c", 2, stale))
	w.hasPath("p", "/two")
	if rev := w.must(update("variable", "p", 2, `{"value":"/two","description":"d"}`)); len(rev.Changes) != 1 {
		w.Errorf("a new description made the changes %+v", rev.Changes)
	}
	w.must(rename("variable", "p", "q", 3), variable("p", `"/other"`))
	w.hasPath("q", "/two")
	w.must(remove("variable", "q", 4), variable("q", `"/heir"`))
	w.hasPath("q", "/heir")
	w.must(update("channel", "c", 5, `{"path":"/c","service":"s"}`), remove("variable", "q", 1))
}

func variableRejections(_ *testing.T, w *world) {
	w.must(service("s"), channel("taken", "s"))
	_, err := w.try(create("channel", "c", boundChannel))
	w.refused(err, odb.Invalid, `/path: variable "p" does not exist`)
	_, err = w.try(create("channel", "c", `{"$variables":{"/path":"/x"},"path":{"var":"p"},"service":"s"}`))
	w.refused(err, odb.Invalid, `/path: variable "p" does not exist`)
	w.must(variable("p", `"/one"`), create("channel", "c", boundChannel))
	_, err = w.try(create("security", "x", `{"username":{"var":"p"},"password":"plaintext"}`))
	w.refused(err, odb.Invalid, "/password: the secret is in plaintext")
	_, err = w.try(update("variable", "p", 1, `{"value":5}`))
	w.refused(err, odb.Invalid, `/value: channel/c: /path: variable "p": must be a string`)
	_, err = w.try(update("variable", "p", 1, `{"value":"/taken"}`))
	w.refused(err, odb.Conflict, `channel "taken" already`)
	_, err = w.try(remove("variable", "p", 1))
	w.refused(err, odb.Conflict, `it is used by channel "c" in /path`)
	w.hasPath("p", "/one")
}
