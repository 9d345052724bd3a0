"""The ``quorate`` command."""

import signal
import sys
from pathlib import Path

from ._quorate import run_command


def main() -> None:
    # The command handles Ctrl-C itself. Python's handler would raise KeyboardInterrupt after it has finished.
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    sys.exit(run_command(sys.argv, Path(__file__).with_name("_lab")))


if __name__ == "__main__":
    main()
