//! The command line.

use std::ffi::OsString;
use std::net::IpAddr;
use std::path::PathBuf;

use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Args, Parser, Subcommand, ValueHint, value_parser};
use quorate::text::Encoding;
use quorate_simulator::defaults::COMMAND_STORM_SEEDS;
use quorate_simulator::{System, Time, parse_time};

use crate::cluster;

const EXIT_CODES: &str = "Exit codes: 0 success; 1 a test, script, trace or cluster operation failed; 2 invalid input, or a port or a command is \
not available; 3 a drill left an incident unjudged, or a storm proved nothing; 128 + N signal N ended one.";
const VARIABLES: &str = "The command finds its servers in the environment variables QUORATE_URL, QUORATE_ADDRESSES, \
QUORATE_SENTINELS, QUORATE_MASTER_NAME, QUORATE_PASSWORD and QUORATE_SENTINEL_PASSWORD. \
QUORATE_HOST and QUORATE_PORT are the parts of the URL, and QUORATE_FREE_PORT is for the command's own listener. \
In its arguments and in --env, {{QUORATE_URL}} stands for that variable's value. Any exit code but 0 is a failure.";
const DRILLED: &str = "A service is stopped once its verdict is known. A program that ends should work for a minute, \
and go on after errors.";

/// Simulated Redis and etcd servers, for testing programs against failovers, and the administration of Redis Cluster
#[derive(Debug, Parser)]
#[command(name = "quorate", bin_name = "quorate", version, after_help = EXIT_CODES)]
pub(crate) struct Arguments {
    #[command(subcommand)]
    pub(crate) command: Command,
}

#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    /// Run a service or a program once for each common incident, and print a verdict for each
    #[command(after_help = format!("{VARIABLES}\n\n{DRILLED}\n\nIncidents:{}", incident_lines()))]
    Drill(Drill),
    /// Start simulated servers, and print their addresses
    #[command(after_help = "The control port takes faults, as in:\n  \
        curl -d '{\"action\": \"crash 1\"}' CONTROL/act\n  curl -X POST CONTROL/failover")]
    Serve(Serve),
    /// Run a test command under seeded faults, and shrink its first failure
    #[command(after_help = VARIABLES)]
    Storm(Storm),
    /// Run a scenario script, and tell what happened
    Run(Run),
    /// Check a trace of your own Raft for the paper's safety properties and rules
    #[command(after_help = "Exit codes: 0 no violation; 1 a violation; 2 the trace cannot be read.")]
    Check(Check),
    /// Serve Quorum Lab, with a run, a trace or logs opened
    Lab(Lab),
    /// Check, create, reshard and repair a real Redis Cluster
    #[command(after_help = cluster::arguments::EXIT_CODES)]
    Cluster(cluster::arguments::Cluster),
    /// Print a shell's completion script
    Completions {
        /// The shell
        shell: clap_complete::Shell,
    },
}

/// The options of simulated servers.
#[derive(Debug, Args)]
pub(crate) struct World {
    /// What to simulate
    #[arg(value_name = "KIND", value_parser = system())]
    pub(crate) system: System,
    /// The ports of the first machines. The others, and those given as 0, get free ports
    #[arg(long, alias = "port", value_name = "PORT,...", value_delimiter = ',')]
    pub(crate) ports: Vec<u16>,
    /// The password of the Redis servers [default: any is accepted]
    #[arg(long)]
    pub(crate) password: Option<String>,
    /// A Redis user with its ACL rules, such as "app on >secret ~app:* +@all". May be repeated
    #[arg(long = "user", value_name = "RULES")]
    pub(crate) users: Vec<String>,
    /// The password of the sentinels [default: none]
    #[arg(long, value_name = "PASSWORD")]
    pub(crate) sentinel_password: Option<String>,
    /// The name under which the sentinels know the master [default: m1]
    #[arg(long, value_name = "NAME")]
    pub(crate) master_name: Option<String>,
    /// A setting of the world, such as latency=5ms, nodes=5 or etcd's profile=v3_5. May be repeated
    #[arg(long = "set", value_name = "NAME=VALUE", value_parser = setting)]
    pub(crate) settings: Vec<(String, String)>,
}

#[derive(Debug, Args)]
pub(crate) struct Serve {
    #[command(flatten)]
    pub(crate) world: World,
    /// The seed of the world's randomness [default: 1]
    #[arg(long)]
    pub(crate) seed: Option<u64>,
    /// The address that all ports bind
    #[arg(long, value_name = "IP", default_value = "127.0.0.1")]
    pub(crate) host: IpAddr,
    /// The host that clients use, if it differs. Redirects, sentinels and member lists name it
    #[arg(long, value_name = "HOST", value_parser = host_name)]
    pub(crate) announce_host: Option<String>,
    /// Serve only TLS, with this PEM certificate chain. The control port stays plain HTTP
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath, requires = "tls_key")]
    pub(crate) tls_cert: Option<PathBuf>,
    /// The certificate's private key
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath, requires = "tls_cert")]
    pub(crate) tls_key: Option<PathBuf>,
    /// Require a client certificate that one of these authorities has signed
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath, requires = "tls_cert")]
    pub(crate) tls_client_ca: Option<PathBuf>,
    /// The HTTP control port [default: a free one]
    #[arg(long, value_name = "PORT", default_value_t = 0, hide_default_value = true)]
    pub(crate) control_port: u16,
    /// Print the addresses as one line of JSON
    #[arg(long)]
    pub(crate) json: bool,
    /// Exit when stdin closes, so that the servers cannot outlive the test that started them
    #[arg(long)]
    pub(crate) exit_with_stdin: bool,
}

#[derive(Debug, Args)]
pub(crate) struct Drill {
    #[command(flatten)]
    pub(crate) test: Test,
    /// Run only these incidents
    #[arg(long = "incident", value_name = "NAME,...", value_delimiter = ',')]
    pub(crate) incidents: Vec<String>,
    /// Leave out these incidents
    #[arg(long, value_name = "NAME,...", value_delimiter = ',')]
    pub(crate) skip: Vec<String>,
    /// A command that gives the service work, and fails unless that is done. The drill repeats it
    #[arg(long, value_name = "COMMAND", value_parser = words)]
    pub(crate) work: Option<Words>,
    /// How long the run without faults watches a program, before it takes it for a service that never ends
    /// [default: 20s with --work, or else until the timeout]
    #[arg(long, value_name = "TIME", value_parser = time)]
    pub(crate) observe: Option<Time>,
    /// Print the result as one line of JSON
    #[arg(long)]
    pub(crate) json: bool,
    /// Also write the result to a file, as JUnit XML
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub(crate) junit: Option<PathBuf>,
}

#[derive(Debug, Args)]
pub(crate) struct Storm {
    #[command(flatten)]
    pub(crate) test: Test,
    /// The number of runs with faults
    #[arg(long, value_name = "COUNT", default_value_t = COMMAND_STORM_SEEDS, value_parser = value_parser!(u64).range(1..))]
    pub(crate) seeds: u64,
    /// Run only this seed, up to ten times
    #[arg(long)]
    pub(crate) seed: Option<u64>,
    /// Give each even seed one of a drill's incidents, in place of its faults
    #[arg(long)]
    pub(crate) incidents: bool,
}

/// The options of drills and storms.
#[derive(Debug, Args)]
pub(crate) struct Test {
    #[command(flatten)]
    pub(crate) world: World,
    /// Also fail a run that loses or repeats a Redis write
    #[arg(long)]
    pub(crate) strict: bool,
    /// The number of runs at a time [default: 8, all in a drill, or 1 with fixed ports]
    #[arg(short, long, value_name = "COUNT", value_parser = value_parser!(u8).range(1..))]
    pub(crate) jobs: Option<u8>,
    /// The time after which a run is stopped. A program that should end has then failed [default: 300s]
    #[arg(long, value_name = "TIME", value_parser = time)]
    pub(crate) timeout: Option<Time>,
    /// One more variable for the command, such as REDIS_URL={{QUORATE_URL}}. May be repeated
    #[arg(long = "env", value_name = "NAME=VALUE", value_parser = variable)]
    pub(crate) variables: Vec<(String, String)>,
    /// The test command, with its arguments
    #[arg(last = true, required = true, value_hint = ValueHint::CommandName)]
    pub(crate) command: Vec<OsString>,
}

#[derive(Debug, Args)]
pub(crate) struct Run {
    /// The script's file, or - for stdin
    #[arg(value_hint = ValueHint::FilePath)]
    pub(crate) script: PathBuf,
    /// The encoding of a file without a byte order mark, such as windows-1252 or gbk
    #[arg(long, value_name = "NAME", default_value = "utf-8")]
    pub(crate) encoding: Encoding,
    /// Print every message, as a sequence diagram
    #[arg(long, conflicts_with = "json")]
    pub(crate) diagram: bool,
    /// Print the result as one line of JSON
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, Args)]
pub(crate) struct Check {
    /// The trace, or one file per node, or - for stdin
    #[arg(value_name = "FILE", required = true, value_hint = ValueHint::FilePath)]
    pub(crate) files: Vec<PathBuf>,
    /// The encoding of a file without a byte order mark, such as windows-1252 or gbk
    #[arg(long, value_name = "NAME", default_value = "utf-8")]
    pub(crate) encoding: Encoding,
    /// Also exit with 1 for a broken rule that has done no harm yet
    #[arg(long)]
    pub(crate) strict: bool,
    /// Print the report as one line of JSON
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, Args)]
pub(crate) struct Lab {
    /// A script, or the files of a Raft trace, or servers' logs
    #[arg(value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub(crate) files: Vec<PathBuf>,
    /// The encoding of a file without a byte order mark, such as windows-1252 or gbk
    #[arg(long, value_name = "NAME", default_value = "utf-8")]
    pub(crate) encoding: Encoding,
    /// The address to bind
    #[arg(long, value_name = "IP", default_value = "127.0.0.1")]
    pub(crate) host: IpAddr,
    /// The port [default: 4173, which reports link to, or else a free one]
    #[arg(long)]
    pub(crate) port: Option<u16>,
    /// The folder with the Lab's files [default: the installed one, or else one that is built on first use]
    #[arg(long, value_name = "FOLDER", value_hint = ValueHint::DirPath)]
    pub(crate) site: Option<PathBuf>,
    /// A clone of Quorate's repository to build the Lab from [default: the one that was installed]
    #[arg(long, value_name = "FOLDER", value_hint = ValueHint::DirPath, conflicts_with = "site")]
    pub(crate) source: Option<PathBuf>,
}

fn system() -> impl TypedValueParser<Value = System> {
    PossibleValuesParser::new(System::all().map(System::name))
        .try_map(|name| System::named(&name).ok_or("unknown kind"))
}

fn incident_lines() -> String {
    String::from_iter(System::all().map(|system| format!("\n  {:<9} {}", system.name(), system.incidents().join(", "))))
}

fn setting(text: &str) -> Result<(String, String), &'static str> {
    let (name, value) = text.split_once('=').ok_or("expected NAME=VALUE")?;
    Ok((name.into(), value.into()))
}

fn variable(text: &str) -> Result<(String, String), &'static str> {
    setting(text).and_then(|pair| {
        if pair.0.is_empty() {
            Err("expected NAME=VALUE")
        } else {
            Ok(pair)
        }
    })
}

/// A command with its arguments. It is never empty.
#[derive(Clone, Debug)]
pub(crate) struct Words(pub(crate) Vec<String>);

/// Splits a command as a shell would. No shell runs it, so that the values of variables stay text.
fn words(text: &str) -> Result<Words, &'static str> {
    let words = shlex::split(text).ok_or("a quote is not closed")?;
    if words
        .iter()
        .any(|word| matches!(&**word, "|" | "||" | "&&" | "&" | ";" | ">" | "<"))
    {
        return Err("no shell runs this command; for a shell's operators, use sh -c '...'");
    }
    if words.is_empty() {
        Err("expected a command")
    } else {
        Ok(Words(words))
    }
}

/// The name goes into RESP replies, `CLUSTER NODES` and URLs unescaped.
fn host_name(text: &str) -> Result<String, &'static str> {
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b".-_".contains(&byte);
    match !text.is_empty() && text.bytes().all(is_allowed) {
        true => Ok(text.into()),
        false => Err("expected a host name or an IPv4 address"),
    }
}

pub(crate) fn time(text: &str) -> Result<Time, &'static str> {
    parse_time(text).ok_or("expected a number with the unit s, ms or us, such as 2s")
}
