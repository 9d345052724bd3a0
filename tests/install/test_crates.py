"""The crates of `cargo xtask release`, built from their archives alone."""

import json
import shutil
import subprocess

import pytest
from newcomer import RELEASE, ROOT, VERSION, first_line, run

MANIFEST = """
[package]
name = "app"
edition = "2024"

[workspace]
members = ["quorate-*"]

[dependencies]
quorate-tokio = { version = "0.1", features = ["grpc", "opentelemetry"] }
quorate-trace = "0.1"
tokio = { version = "1", features = ["macros"] }

[profile.dev]
debug = false

[patch.crates-io]
"""
PROGRAM = """
#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), quorate_tokio::Error> {
    let redis = quorate_tokio::Redis::connect(&std::env::args().nth(1).unwrap())?;
    println!("{}", redis.call(&["INCR", "visits"]).await?);
    Ok(())
}
"""


@pytest.fixture(scope="module")
def project(tmp_path_factory):
    folder = tmp_path_factory.mktemp("crates")
    packages = json.loads(run("cargo", "metadata", "--no-deps", "--format-version=1", cwd=ROOT))["packages"]
    manifest = MANIFEST
    for name in (package["name"] for package in packages if package["publish"] != []):
        run("tar", "-xzf", RELEASE / f"{name}-{VERSION}.crate", "-C", folder)
        manifest += f'{name} = {{ path = "{name}-{VERSION}" }}\n'
    (folder / "Cargo.toml").write_text(manifest)
    (folder / "src").mkdir()
    (folder / "src/main.rs").write_text(PROGRAM)
    shutil.copy(ROOT / "Cargo.lock", folder)
    run("cargo", "build", "--workspace", "--target-dir=target", cwd=folder)
    return folder


def test_each_crate_has_both_licences(project):
    for name in ("LICENSE-MIT", "LICENSE-APACHE"):
        assert {(crate / name).read_text() for crate in project.glob("quorate-*")} == {(ROOT / name).read_text()}


def test_tokio_client_reaches_the_command(project):
    quorate = project / "target/debug/quorate"
    assert run(quorate, "--version") == f"quorate {VERSION}\n"
    with first_line(quorate, "serve", "cluster", "--json") as line:
        url = "redis-cluster://" + json.loads(line)["addresses"][0]
        assert run(project / "target/debug/app", url) == "1\n"


def test_lab_without_a_source_suggests_the_source_option(project, tmp_path):
    command = [project / "target/debug/quorate", "lab", "--port", "0"]
    ran = subprocess.run(command, env={"HOME": str(tmp_path)}, capture_output=True, text=True, check=False, timeout=60)
    assert (ran.returncode, "quorate lab --source ." in ran.stderr) == (2, True)
