"""Creates, reshards and repairs a Redis Cluster. REDISCLI_AUTH holds the password, if there is one.

admin.py HOST:PORT check
admin.py HOST:PORT,HOST:PORT,... create REPLICAS
admin.py HOST:PORT add NODE [PRIMARY]
admin.py HOST:PORT remove NODE
admin.py HOST:PORT move FIRST_SLOT LAST_SLOT NODE
admin.py HOST:PORT rebalance [NODE=WEIGHT ...]
admin.py HOST:PORT fix
"""

import argparse
import os
import sys

from quorate.cluster import operation


def parse_goal(words: list[str]) -> operation.Goal:
    match words:
        case ["check"]:
            return operation.Check()
        case ["create", replicas]:
            return operation.Create(int(replicas))
        case ["add", node, *primary] if len(primary) < 2:
            return operation.AddNode(node, *primary)
        case ["remove", node]:
            return operation.RemoveNode(node)
        case ["move", first, last, node]:
            return operation.MoveSlots(range(int(first), int(last) + 1), node)
        case ["rebalance", *weights]:
            return operation.Rebalance({node: float(weight) for node, _, weight in (word.partition("=") for word in weights)})
        case ["fix"]:
            return operation.Fix()
    raise ValueError("unknown goal; see --help")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("seeds")
    parser.add_argument("goal", nargs="+")
    parser.add_argument("--dry-run", action="store_true", help="only list the changes")
    parser.add_argument("--force", action="store_true", help="give up the keys of primaries that are down")
    args = parser.parse_args()
    try:
        goal, password = parse_goal(args.goal), os.environ.get("REDISCLI_AUTH") or None
        report = operation.run(args.seeds.split(","), goal, password=password, dry_run=args.dry_run, force=args.force)
    except (operation.OperationError, ValueError) as error:
        sys.exit(f"admin.py: {error}")
    except KeyboardInterrupt:
        sys.exit("admin.py: interrupted; run it again to finish")
    print("\n".join([*report.changes, *report.problems]) or "ok")
    sys.exit(goal == operation.Check() and bool(report.problems))
