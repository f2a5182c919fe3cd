"""Entry point for `python -m ceiling`."""

import sys

from ceiling._command import main

if __name__ == "__main__":
    sys.exit(main())
