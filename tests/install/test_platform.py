"""The files of `cargo xtask release --platform $QUORATE_PLATFORM`. They are run only where this machine can."""

import os
import platform
import re
import struct
import sys
import zipfile

import pytest
from newcomer import RELEASE, ROOT, VERSION, pip_install, readme_example, run

PLATFORM = os.environ["QUORATE_PLATFORM"]
SYSTEM, PROCESSOR = PLATFORM.split("-")
WHEEL_TAG, SHARED = {
    "linux": ("manylinux_2_17_" + PROCESSOR.replace("arm64", "aarch64"), "lib/libquorate.so"),
    "musl": ("musllinux_1_2_" + PROCESSOR.replace("arm64", "aarch64"), "lib/libquorate.so"),
    "macos": (f"macosx_*_{PROCESSOR}", "lib/libquorate.dylib"),
    "windows": ("win_amd64", "bin/quorate_c.dll"),
}[SYSTEM]
[WHEEL] = RELEASE.glob(f"quorate-{VERSION}-*{WHEEL_TAG}*.whl")
# The README's example needs the simulator, which libquorate-client lacks.
DECODER = r"""
#include <quorate.h>
#include <stdio.h>

int main(void) {
    quorate_resp_decoder *decoder = quorate_resp_decoder_new(NULL);
    quorate_resp_value reply;
    quorate_resp_decoder_feed(decoder, (const uint8_t *)"$5\r\nhello\r\n", 11);
    while (quorate_resp_decoder_poll(decoder, &reply) == QUORATE_OK)
        printf("%.*s\n", (int)reply.len, (const char *)reply.data);
    quorate_resp_decoder_free(decoder);
}
"""


def unpack(part, folder):
    run("tar", "-xzf", RELEASE / f"quorate-{part}-{VERSION}-{PLATFORM}.tar.gz", "--strip-components=1", "-C", folder)
    return folder


@pytest.fixture(scope="module")
def c(tmp_path_factory):
    return unpack("c", tmp_path_factory.mktemp("c"))


@pytest.fixture(scope="module")
def quorate(tmp_path_factory):
    [program] = unpack("command", tmp_path_factory.mktemp("command")).glob("bin/*")
    return program


def test_shipped_libraries_exclude_the_broken_rules_feature(c, quorate):
    run(sys.executable, ROOT / "tests/packaging/shipped.py", WHEEL, c / SHARED, c / "lib/libquorate.a", quorate)


def test_wheel_and_command_have_the_whole_lab(quorate):
    site = ROOT / "dist/visualizer/site"
    run("diff", "-r", site, quorate.parents[1] / "share/quorate/lab")
    with zipfile.ZipFile(WHEEL) as wheel:
        assert {f"quorate/_lab/{path.relative_to(site)}" for path in site.rglob("*.*")} <= set(wheel.namelist())


if SYSTEM == "linux":

    def test_glibc_2_17_is_enough(c, quorate):
        for file in (c / SHARED, c / "lib/libquorate-client.so", quorate):
            assert max(map(int, re.findall(r"GLIBC_2\.(\d+)", run("readelf", "--version-info", file)))) <= 17, file


if SYSTEM == "macos":

    def test_dylib_has_a_relative_install_name(c):
        assert b"@rpath/libquorate.0.2.dylib\0" in (c / SHARED).read_bytes()[:8192]

    def test_macos_11_is_enough(c, quorate):
        # LC_BUILD_VERSION: the command, its size, the platform and the minimum version.
        command = struct.pack("<4I", 0x32, 32, 1, 11 << 16)
        assert [command in file.read_bytes()[:8192] for file in (c / SHARED, quorate)] == [True, True]


if f"{sys.platform}-{platform.machine()}" == PLATFORM:

    def test_wheel_and_command_run(quorate, tmp_path):
        assert run(quorate, "--version") == run(pip_install(WHEEL, tmp_path), "--version")

    def run_c(source, c, library, folder):
        (folder / "app.c").write_text(source)
        run("cc", "app.c", f"-I{c}/include", c / "lib" / library, "-lm", f"-Wl,-rpath,{c}/lib", cwd=folder)
        return run(folder / "a.out")

    @pytest.mark.parametrize("library", ["libquorate.so", "libquorate.a"])
    def test_c_example_runs(c, library, tmp_path):
        assert run_c(readme_example("c"), c, library, tmp_path) == "machine 2 took over\n"

    @pytest.mark.parametrize("library", ["libquorate.so", "libquorate-client.so", "libquorate.a"])
    def test_c_decoder_runs(c, library, tmp_path):
        assert run_c(DECODER, c, library, tmp_path) == "hello\n"
