//! The tests that run on all drivers together: `tests/etcd-rules`, `tests/secrets` and `tests/etcd-failover`. The last
//! has one round of faults in `cargo xtask test`, and in `cargo xtask interop` 5,000 jobs for each driver and a run for
//! each deployment.

use super::packages::{C_LIBRARY, Purpose, absolute};
use super::target;
use super::test::{NODE_PACKAGE, PYTHON_WHEEL, pytest, test_build, tested_python};
use crate::cmd::cmd;
use crate::env::Tool;
use crate::report::Count;
use crate::step::{Language, Step};

const CONSUMERS: &str = "etcd consumers";

pub(crate) fn steps() -> Vec<Step> {
    let python = tested_python();
    let run = |name, arguments: &str| {
        let (out, built) = (target("failover"), Purpose::Trial.built());
        let line = format!(
            "{python} tests/etcd-failover/run.py --out {out} --tokio-consumer {built}/failover-tokio {arguments}"
        );
        let step = Step::new(Language::Python, name, Count::Lines).after(&[CONSUMERS]);
        step.serial().run(cmd(line))
    };
    let program = |name| absolute(&format!("{}/{name}", Purpose::Trial.built()));
    let long_run = |name, driver| run(name, &format!("--driver {driver} --jobs 5000 --availability")).interop();
    let deployed = |name, deployment| run(name, &format!("--deployment {deployment}")).interop();
    vec![
        Step::build(Language::Rust, CONSUMERS)
            .needs(&[Tool::Etcd, Tool::Haproxy, Tool::Node, Tool::OpenSsl])
            .after(&[PYTHON_WHEEL, NODE_PACKAGE])
            .locking("target")
            .run(test_build(
                "build --test live --bin failover-tokio --bin etcd-agent --bin secrets-rust",
            )),
        Step::new(Language::Python, "etcd failover checker", Count::Pytest)
            .after(&[PYTHON_WHEEL])
            .run(pytest("tests/etcd-failover")),
        Step::new(Language::Python, "etcd rules", Count::Pytest)
            .after(&[CONSUMERS])
            .serial()
            .run(pytest("tests/etcd-rules").env("QUORATE_ETCD_AGENT", program("etcd-agent"))),
        Step::new(Language::Python, "secrets", Count::Pytest)
            .after(&[CONSUMERS, C_LIBRARY])
            .run(
                Purpose::Trial
                    .with_dist_env(pytest("tests/secrets").env("QUORATE_SECRETS_RUST", program("secrets-rust"))),
            ),
        run("etcd failover", "--seed 1"),
        long_run("etcd failover, asyncio", "asyncio"),
        long_run("etcd failover, blocking", "blocking"),
        long_run("etcd failover, node", "node"),
        long_run("etcd failover, tokio", "tokio"),
        long_run("etcd failover, node over JSON", "node-json"),
        long_run("etcd failover, tokio over JSON", "tokio-json"),
        deployed("etcd behind grpc-proxy", "grpc-proxy"),
        deployed("etcd behind nginx", "nginx").needs(&[Tool::Nginx]),
        deployed("etcd behind HAProxy with HTTP/1", "haproxy-http1"),
        deployed("etcd behind HAProxy with HTTP/2", "haproxy-http2"),
        deployed("etcd with server certificates", "server-certificates"),
        deployed("etcd across a restore", "restore"),
    ]
}
