// Package todoapi declares the admin operations for the list of what waits for a person.
package todoapi

import (
	"net/http"

	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// ListTodo is GET /todo.
var ListTodo = wire.Op[wire.None, TodoList]{
	ID:      "listTodo",
	Method:  http.MethodGet,
	Path:    "/todo",
	Role:    odb.Viewer,
	Summary: "List what waits for a person, without message content. A viewer gets only counts, and only an administrator gets join requests.",
}

// ListTodoWithContent is GET /todo/content.
var ListTodoWithContent = wire.Op[wire.None, TodoList]{
	ID:      "listTodoWithContent",
	Method:  http.MethodGet,
	Path:    "/todo/content",
	Role:    odb.Support,
	Audit:   wire.AuditReads,
	Summary: "List what waits for a person, with the questions of approvals and the values of unknown outcomes. The monitoring definition sets the required role.",
}
