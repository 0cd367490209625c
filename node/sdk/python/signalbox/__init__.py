"""The SDK for Signalbox services.

from dataclasses import dataclass
from signalbox import Context, service

@dataclass
class Person:
    name: str

@service("hello.say")
def say(ctx: Context, person: Person) -> str:
    return f"Hello, {person.name}"
"""

from .blob import Blob, BlobWriter
from .context import Context
from .declaration import Service, service
from .errors import ServiceError
from .parallel import Settled
from .replay import Child, Signal, Step, StepError, Workflow
from .scalars import LocalDateTime
from .schema import Field, convert
from .workflows import WorkflowRun, WorkflowStart, workflow

__all__ = [
    "Blob",
    "BlobWriter",
    "Child",
    "Context",
    "Field",
    "LocalDateTime",
    "Service",
    "ServiceError",
    "Settled",
    "Signal",
    "Step",
    "StepError",
    "Workflow",
    "WorkflowRun",
    "WorkflowStart",
    "convert",
    "service",
    "workflow",
]
