"""Keeps one call's context variables, such as the decimal context, from reaching the next."""

import contextvars
import decimal


def _own_decimals() -> None:
    decimal.setcontext(decimal.getcontext().copy())  # it is mutable, so copies of a context would share it


def fork(base: contextvars.Context) -> contextvars.Context:
    """Returns a copy of a context in which a call can run without changing it."""
    context = base.copy()
    context.run(_own_decimals)
    return context
