"""Finds the expressions that stand for the context of a call, whatever their name."""

import ast
from collections import defaultdict
from collections.abc import Iterator

_Function = ast.FunctionDef | ast.AsyncFunctionDef
_COMPREHENSIONS = ast.ListComp | ast.SetComp | ast.DictComp | ast.GeneratorExp


def last_name(node: ast.AST) -> str:
    """Returns the name that an expression ends with, or ""."""
    return node.id if isinstance(node, ast.Name) else node.attr if isinstance(node, ast.Attribute) else ""


def _positional(function: _Function | ast.Lambda) -> list[ast.arg]:
    return function.args.posonlyargs + function.args.args


def _is_context_type(annotation: ast.expr | None) -> bool:
    if isinstance(annotation, ast.BinOp):
        return _is_context_type(annotation.left) or _is_context_type(annotation.right)
    name = annotation.value if isinstance(annotation, ast.Constant) else annotation and ast.unparse(annotation)
    return name in ("Context", "signalbox.Context")


def _shadows(node: ast.AST, name: str) -> bool:
    if isinstance(node, _Function | ast.Lambda):
        return any(p.arg == name for p in _positional(node) + node.args.kwonlyargs)
    if isinstance(node, _COMPREHENSIONS):
        return any(isinstance(n, ast.Name) and n.id == name for loop in node.generators for n in ast.walk(loop.target))
    return False


def _references(scope: ast.AST, name: str) -> Iterator[ast.AST]:
    """Yields the expressions in a scope that read a variable, or an attribute given as self.NAME."""
    pending = list(ast.iter_child_nodes(scope))
    while pending:
        node = pending.pop()
        if _variable(node) == name:
            yield node
        elif not _shadows(node, name):
            pending += ast.iter_child_nodes(node)


def _variable(node: ast.AST) -> str:
    if isinstance(node, ast.Attribute) and isinstance(node.value, ast.Name) and node.value.id == "self":
        return f"self.{node.attr}"
    return node.id if isinstance(node, ast.Name) else ""


class Contexts:
    """Starts at the first parameter of each service and at those of the type Context, and follows arguments and assignments."""

    def __init__(self, trees: dict[str, ast.Module]) -> None:
        self._parents = {child: node for tree in trees.values() for node in ast.walk(tree) for child in ast.iter_child_nodes(node)}
        self._functions: dict[str, list[_Function]] = defaultdict(list)
        self._bound: set[tuple[ast.AST, str]] = set()
        self._found: set[ast.AST] = set()
        self._pending: list[ast.AST] = []
        for tree in trees.values():
            imported = (n for n in ast.walk(tree) if isinstance(n, ast.ImportFrom) and not (n.module or "").startswith("signalbox"))
            foreign = any(alias.name == "Context" for n in imported for alias in n.names)
            foreign = foreign or any(isinstance(n, ast.ClassDef) and n.name == "Context" for n in tree.body)
            for node in ast.walk(tree):
                if isinstance(node, _Function):
                    self._add(node, by_type=not foreign)
        while self._pending:
            self._follow(self._pending.pop())

    def __contains__(self, node: ast.AST) -> bool:
        return node in self._found or last_name(node) in ("ctx", "context")

    def _add(self, function: _Function, by_type: bool) -> None:
        owner = self._parents[function]
        self._functions[owner.name if isinstance(owner, ast.ClassDef) and function.name == "__init__" else function.name].append(function)
        is_service = any(isinstance(d, ast.Call) and last_name(d.func) == "service" for d in function.decorator_list)
        for position, parameter in enumerate(_positional(function) + function.args.kwonlyargs):
            if (is_service and position == 0) or (by_type and _is_context_type(parameter.annotation)):
                self._bind(function, parameter.arg)

    def _bind(self, scope: ast.AST | None, name: str) -> None:
        if scope and name and (scope, name) not in self._bound:
            self._bound.add((scope, name))
            references = list(_references(scope, name))
            self._found.update(references)
            self._pending += references

    def _enclosing(self, node: ast.AST, is_class: bool) -> ast.AST | None:
        scope = self._parents.get(node)
        while scope and not isinstance(scope, ast.ClassDef if is_class else _Function):
            scope = self._parents.get(scope)
        return scope

    def _follow(self, node: ast.AST) -> None:
        """Binds the variable, attribute or parameter that receives a context."""
        parent = self._parents[node]
        if isinstance(parent, ast.Assign | ast.AnnAssign) and parent.value is node:
            for name in map(_variable, parent.targets if isinstance(parent, ast.Assign) else [parent.target]):
                self._bind(self._enclosing(node, is_class=name.startswith("self.")), name)
        elif isinstance(parent, ast.keyword) and isinstance(call := self._parents[parent], ast.Call):
            for function in self._functions[last_name(call.func)]:
                self._bind(function, parent.arg or "")
        elif isinstance(parent, ast.Call) and isinstance(node, ast.expr) and node in parent.args:
            for function in self._functions[last_name(parent.func)]:
                names = [p.arg for p in _positional(function) if p.arg not in ("self", "cls")]
                position = parent.args.index(node)
                self._bind(function, names[position] if position < len(names) else "")
