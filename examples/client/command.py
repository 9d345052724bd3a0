"""Sends one command to a server, a Sentinel deployment or a cluster: `command.py URL COMMAND [ARGUMENT...]`.

$ python command.py redis://localhost SET greeting hello
OK
$ python command.py redis-cluster://10.0.0.1,10.0.0.2 MGET a b c
['1', '2', '3']
"""

import asyncio
import sys

from quorate import aio


async def main(url: str, *command: str) -> None:
    async with aio.connect(url) as redis:
        print(await redis.call(*command))


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    asyncio.run(main(*sys.argv[1:]))
