//! Runs the first example of `driver-tokio/README.md` against a real sentinel.

use quorate_live::port;
use quorate_live::sentinels::{MASTER, Process, hurry, master_lines, until};
use quorate_tokio::{Error, Redis};

async fn survive_a_failover(url: &str, kill_master: impl FnOnce()) -> Result<(), Error> {
    let redis = Redis::connect(url)?; // such as redis-sentinel://host:26379?master=mymaster
    let write = vec!["SET", "greeting", "still here"];
    redis.pipeline(&[write, vec!["WAIT", "1", "0"]]).await?; // until a replica has it
    kill_master();
    let greeting: Option<String> = redis.get("greeting").await?; // waits for the new master
    assert_eq!(greeting.as_deref(), Some("still here"));
    Ok(())
}

#[test]
fn readme_shows_the_tested_function() {
    let readme = include_str!("../../../../driver-tokio/README.md");
    let block = readme.split("```").nth(1).expect("a code block");
    assert!(include_str!("readme.rs").contains(block.strip_prefix("rust\n").expect("Rust")));
}

#[tokio::test]
async fn readme_example_reads_from_the_new_master() {
    if port("readme_example_reads_from_the_new_master").is_none() {
        return;
    }
    let mut master = Process::server(&[]);
    let replica = Process::server(&["--replicaof", "127.0.0.1", &master.port.to_string()]);
    until("the replica is in sync", || {
        replica.fields("INFO replication")["master_link_status"] == "up"
    });
    let sentinel = Process::real_sentinel(&master_lines(MASTER, master.port, 1));
    hurry(&sentinel);
    until("it knows the replica", || sentinel.number(MASTER, "num-slaves") == 1);
    let url = format!("redis-sentinel://127.0.0.1:{}?master={MASTER}", sentinel.port);
    survive_a_failover(&url, || master.kill()).await.unwrap();
    assert_eq!(sentinel.master_port(MASTER), replica.port);
}
