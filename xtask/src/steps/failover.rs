//! The etcd drivers' failover test in `tests/etcd-failover`: one round of faults for all drivers together in
//! `cargo xtask test`, and in `cargo xtask interop` 5,000 jobs for each driver and a run for each deployment.

use super::packages::Purpose;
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
    let long_run = |name, driver| run(name, &format!("--driver {driver} --jobs 5000 --availability")).interop();
    let deployed = |name, deployment| run(name, &format!("--deployment {deployment}")).interop();
    vec![
        Step::build(Language::Rust, CONSUMERS)
            .needs(&[Tool::Etcd, Tool::Haproxy, Tool::Node, Tool::OpenSsl])
            .after(&[PYTHON_WHEEL, NODE_PACKAGE])
            .locking("target")
            .run(test_build("build --test live --bin failover-tokio")),
        Step::new(Language::Python, "etcd failover checker", Count::Pytest)
            .after(&[PYTHON_WHEEL])
            .run(pytest("tests/etcd-failover")),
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
