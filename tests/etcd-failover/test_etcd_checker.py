"""Each rule of the checker rejects a history that breaks it."""

import pytest
from etcd_checker import Write, outages, violations

REPORT = "saw 2; put 1 2 b 3; saw 3; get 3 4 b 4; done 0 7; put 5 6 c unknown_outcome"
HISTORY = [("register", "a", 2), ("register", "b", 3), ("done/0", "7", 4), ("done/1", "8", 5)]


def judge(report=REPORT, history=HISTORY):
    lines = [line.split() for line in report.split(";")]
    return "; ".join(violations({"one": lines}, [Write(*write) for write in history], ["0", "1"]))


def test_a_valid_history_passes():
    assert judge() == ""
    assert judge(REPORT + "; saw 6", [*HISTORY, ("register", "c", 6)]) == ""


@pytest.mark.parametrize(
    ("report", "history", "violation"),
    [
        (REPORT, HISTORY[:3], "job 1 was committed 0 times"),
        (REPORT, [*HISTORY, ("done/1", "8", 6)], "job 1 was committed 2 times"),
        (REPORT, [*HISTORY[:3], ("done/1", "6", 5)], "stale token"),
        (REPORT + "; done 1 7", HISTORY, "is lost"),
        (REPORT + "; saw 6", [*HISTORY, ("register", "b", 6)], "b was written 2 times"),
        (REPORT + "; put 7 8 a unreachable", HISTORY, "although its put failed"),
        (REPORT + "; put 7 8 d 6", HISTORY, "the put of d"),
        (REPORT + "; get 7 8 a 5", HISTORY, "returned a"),
        (REPORT + "; get 7 8 a 2", HISTORY, "after another had seen"),
        (REPORT.replace("saw 3;", ""), HISTORY, "gap or a repeat"),
        (REPORT + "; saw 3", HISTORY, "gap or a repeat"),
    ],
)
def test_an_invalid_history_is_rejected(report, history, violation):
    assert violation in judge(report, history)


def test_outages_that_no_fault_explains_are_reported():
    lines = [line.split() for line in f"{REPORT}; lost 7; get 7 8 - unreachable".split(";")]
    assert list(outages(lines, 1, 1)) == []
    assert list(outages(lines, 0, 0)) == [
        "1 locks were lost, but the faults explain 0",
        "1 calls failed, but the faults explain 0",
    ]
