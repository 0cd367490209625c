"""The worker process. Services do not import it; see DESIGN.md in node/internal/runtime/engine/python."""
