"""Checks the files of a Raft trace. Exits with 1 for a violation, or 2 if the trace cannot be read."""

import argparse
import sys
from pathlib import Path

from . import TraceError, check


def _main() -> int:
    parser = argparse.ArgumentParser(prog="python -m quorate.trace", description=__doc__)
    parser.add_argument("files", metavar="FILE", nargs="+", type=Path, help="the trace, or one file per node")
    files = parser.parse_args().files
    try:
        report = check({str(file): file.read_bytes() for file in files})
    except (OSError, TraceError) as error:
        parser.exit(2, f"{error}\n")
    print(report)
    return 0 if report.ok else 1


if __name__ == "__main__":
    sys.exit(_main())
