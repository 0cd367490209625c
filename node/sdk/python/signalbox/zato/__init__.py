"""The Zato service API, implemented on the node's host operations. DESIGN.md describes the modules."""
