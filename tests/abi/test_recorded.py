"""The C package keeps the recorded ABI."""

import sys

import pytest
from abi_facts import PREFIX, describe, describe_package, recorded, shared_library, subtract

HEADER = """
#define QUORATE_SIZE 4
typedef enum quorate_kind { QUORATE_A = 1, } quorate_kind;
typedef struct quorate_pair { uint64_t first; uint64_t second; bool flag; } quorate_pair;
typedef union quorate_as { uint64_t link; } quorate_as;
const char *quorate_status_str(int32_t status);
"""


@pytest.mark.skipif(sys.maxsize < 2**32, reason="the stored layouts are those of 64-bit platforms")
def test_recorded_declarations_are_unchanged() -> None:
    current = describe_package(PREFIX)
    assert recorded()
    lost = subtract(recorded(), current)
    assert not lost, "\n".join(f"{name} had {facts}, and now has {current.get(name)}" for name, facts in lost.items())


@pytest.mark.parametrize(
    ("old", "new", "broken"),
    [
        ("SIZE 4", "SIZE 5", ["SIZE"]),
        ("A = 1", "A = 2", ["kind"]),
        ("A = 1", "A = 1, QUORATE_B = 2", []),
        ("flag;", "flag; bool in_padding;", ["pair"]),
        ("first; uint64_t second", "second; uint64_t first", ["pair"]),
        ("uint64_t first", "double first", ["pair"]),
        ("link;", "link; bool smaller;", []),
        ("link;", "link; quorate_pair larger;", ["as"]),
        ("int32_t status", "int64_t status", ["status_str"]),
        ("int32_t status", "int32_t renamed", []),
        ("const char *", "bool ", ["status_str"]),
        ("const char *", "// ", ["status_str"]),
    ],
)
def test_only_incompatible_changes_are_reported(old: str, new: str, broken: list[str]) -> None:
    library = shared_library(PREFIX, "quorate")
    assert list(subtract(describe(HEADER, library), describe(HEADER.replace(old, new), library))) == broken
