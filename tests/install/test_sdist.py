"""The sdist of `cargo xtask release`."""

from newcomer import RELEASE, VERSION, check_cluster, check_lab, pip_install


def test_sdist_builds_and_has_the_lab(tmp_path, monkeypatch):
    monkeypatch.setenv("PIP_NO_CACHE_DIR", "1")
    quorate = pip_install(RELEASE / f"quorate-{VERSION}.tar.gz", tmp_path / "venv")
    check_cluster(quorate)
    check_lab(quorate, env={"PATH": "", "HOME": str(tmp_path)})
