//! `tests/third-party` and `tests/drills`: other people's programs, unchanged, on the `quorate` command.
//! They belong to `cargo xtask interop`.

use super::packages::{C_LIBRARY, Purpose, absolute, conda_install, npm_tools};
use super::test::{ETCD_3_5, NODE_PACKAGE, PYTHON_WHEEL, debian_packages, pytest};
use crate::cmd::cmd;
use crate::env::Tool;
use crate::report::Count;
use crate::step::{Language, Step};

const KUBERNETES: &str = "target/servers/kubernetes";
const NPM_ETCD3: &str = "npm's etcd3";
const GO_REDIS: &str = "go-redis";
const GO_REDIS_FOLDER: &str = "target/go-redis";
/// Debian 12 and 13 lack go-redis 9. Debian 12's Go is too old for it, so the compiler comes from conda-forge.
const GO_REDIS_PACKAGES: &str = "forky golang-github-redis-go-redis-dev golang-github-cespare-xxhash-v2-dev golang-github-dgryski-go-rendezvous-dev";

pub(crate) fn steps() -> Vec<Step> {
    let step = |name| {
        Step::new(Language::Python, name, Count::Pytest)
            .after(&[PYTHON_WHEEL])
            .interop()
    };
    let drills = |name| step(name).serial();
    let server = absolute(&format!("{KUBERNETES}/bin/kube-apiserver"));
    vec![
        npm_tools(NPM_ETCD3, "benches/js").interop(),
        Step::build(Language::Python, "kube-apiserver")
            .interop()
            .needs(&[Tool::Micromamba])
            .stamp(format!("{KUBERNETES}/.quorate-stamp"), &[])
            .run(cmd(format!("rm -rf {KUBERNETES}")))
            .run(conda_install("kubernetes-server=1.34.3", KUBERNETES)),
        step("etcd clients")
            .after(&[NPM_ETCD3, ETCD_3_5])
            .needs(&[Tool::Etcd, Tool::Go, Tool::JUnit, Tool::Node, Tool::PythonEtcd3])
            .run(pytest(
                "tests/third-party --ignore tests/third-party/test_kubernetes.py --ignore tests/third-party/test_bounded_memory.py",
            )),
        step("bounded memory")
            .live()
            .run(pytest("tests/third-party/test_bounded_memory.py")),
        drills("drills")
            .after(&[NODE_PACKAGE, C_LIBRARY, "rust live tests"])
            .needs(&[Tool::Node])
            .run(
                pytest("tests/drills/test_public_bugs.py -n 3 -rP")
                    .env("QUORATE_C_PREFIX", absolute(&Purpose::Trial.c_prefix()))
                    .env(
                        "QUORATE_DRILL_TOKIO",
                        absolute(&format!("{}/drill-tokio", Purpose::Trial.built())),
                    ),
            ),
        drills("drills in disguise")
            .needs(&[Tool::Node])
            .run(pytest("tests/drills/test_disguises.py -n 7 -rP")),
        debian_packages(GO_REDIS, GO_REDIS_FOLDER, GO_REDIS_PACKAGES)
            .interop()
            .needs(&[Tool::Micromamba])
            .run(conda_install("go-nocgo=1.26.3", &format!("{GO_REDIS_FOLDER}/go"))),
        step("drills of services")
            .after(&[GO_REDIS])
            .needs(&[Tool::Node])
            .run(
                pytest("tests/drills/test_services.py tests/drills/test_client_settings.py -n 2 -rP")
                    .env("QUORATE_GO", absolute(&format!("{GO_REDIS_FOLDER}/go/bin/go")))
                    .env("GOPATH", absolute(&format!("{GO_REDIS_FOLDER}/usr/share/gocode"))),
            ),
        step("kubernetes")
            .after(&["kube-apiserver"])
            .run(pytest("tests/third-party/test_kubernetes.py").env("QUORATE_KUBE_APISERVER", server)),
    ]
}
