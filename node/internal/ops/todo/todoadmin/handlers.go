// Package todoadmin handles the admin operations for the list of what waits for a person.
package todoadmin

import (
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/todo"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/todoapi"
)

// Handlers has what the operations need.
type Handlers struct {
	Sources todo.Sources
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(todoapi.ListTodo, h.list),
		endpoint.Handle(todoapi.ListTodoWithContent, h.listWithContent),
	}
}

func (h Handlers) list(c *endpoint.Call, _ wire.None) (todoapi.TodoList, error) {
	return h.Sources.List(c.Context(), c.Caller.Role, content.Permission{}), nil
}

func (h Handlers) listWithContent(c *endpoint.Call, _ wire.None) (todoapi.TodoList, error) {
	if err := c.MayReadContent(); err != nil {
		return todoapi.TodoList{}, err
	}
	return h.Sources.List(c.Context(), c.Caller.Role, c.Content()), nil
}
