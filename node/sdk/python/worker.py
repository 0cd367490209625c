"""Starts a worker process. The node runs this file and sends the configuration on standard input."""

import os
import sys

if __name__ == "__main__":
    sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
    from signalbox.runtime.main import main

    main()
