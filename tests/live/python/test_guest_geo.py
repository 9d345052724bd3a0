"""Random geospatial commands get from a simulated server what they get from the real one."""

import random
import re

import pytest
from guest_twin import SEEDS, compare, random_commands

TEMPLATES = """
GEOADD k at m at m at m, GEOADD k at m at m, GEOADD k add add at m, GEOADD k bad m, GEOADD k at m 1, GEOPOS k m m,
GEOHASH k m m, GEODIST k m m, GEODIST k m m unit, GEODIST k m m km km, ZRANGE k 0 -1 WITHSCORES, ZRANGE out 0 -1, SET b x,
DEL b, GEORADIUS k at size unit option option option, GEORADIUS k bad 1 m, GEORADIUS_RO k at size unit option store,
GEORADIUS k at size unit option store, GEORADIUSBYMEMBER k m size unit option store,
GEORADIUSBYMEMBER_RO k m size unit option, GEOSEARCH k from by option option, GEOSEARCH k by from option,
GEOSEARCH k from from by, GEOSEARCH k from by by, GEOSEARCH k from ASC ASC ASC, GEOSEARCH k by ASC ASC,
GEOSEARCHSTORE out k from by option, GEOSEARCHSTORE out k from by STOREDIST
"""


def normalize(_command, reply):
    """Rounds RESP3 doubles: a real server prints 17 decimal places for coordinates, not 17 significant digits."""
    return re.sub(rb",(-?[\d.e-]+)\r\n", lambda number: b",%.15f\r\n" % float(number[1]), reply)


@pytest.mark.server("Redis server v=7.0")
@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("area", [(2, 41, 0.5), (179, -70, 9), (0, 0, 85)], ids=["city", "date line", "world"])
def test_geospatial_commands(port, protocol, seed, area):
    chance, (longitude, latitude, spread) = random.Random(seed), area

    def point():
        east, north = (chance.uniform(-spread, spread) for _ in range(2))
        return f"{(longitude + 2 * east + 180) % 360 - 180}_{latitude + north}"

    # Equal distances have no defined order, so each member has positions of its own.
    members = [f"p{nth}" for nth in range(30)]
    sizes = ["0", "-1", "x", *(str(spread * factor) for factor in (1, 10, 30, 60, 100, 300))]
    words = {
        "k": "a a a b",
        "m": " ".join(members),
        "at": " ".join(point() for _ in range(300)),
        "placed": " ".join(f"{point()}_{member}" for member in members * 3),
        "bad": "181_0 0_86 x_0",
        "add": "_ NX XX CH",
        "unit": "km km km KM mi m ft yd",
        "size": " ".join(sizes),
        "option": "_ _ ASC DESC WITHDIST WITHCOORD WITHHASH COUNT_3 COUNT_2_ANY COUNT_0 ANY",
        "store": "_ _ STORE_out STOREDIST_out",
        "from": " ".join([*(f"FROMMEMBER_{member}" for member in members), *(f"FROMLONLAT_{point()}" for _ in range(30))]),
        "by": " ".join(f"BYRADIUS_{size}_km BYBOX_{size}_{chance.choice(sizes)}_mi" for size in sizes),
    }
    compare(port, protocol, random_commands(TEMPLATES.replace("at m", "placed"), words, f"{protocol} {seed}", 2_000), normalize)
