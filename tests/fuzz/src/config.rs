//! Configuration: a sentinel's file and a client's URL.

use quorate::client::{self, Client};
use quorate::cluster::{Address, Redirect};
use quorate::sentinel::{self, Output, Sentinel, driver_directives, rewrite_config};

/// A sentinel that accepts a file runs, and starts again with the same settings from the lines that it saves.
pub(crate) fn sentinel_file(data: &[u8]) {
    let Ok(text) = quorate::text::decode(data, Default::default()) else {
        return;
    };
    let file: Vec<String> = text.lines().map(String::from).collect();
    let start = |lines: &[String]| Sentinel::new(sentinel::Config::new(&"0".repeat(40), 1), lines, 1);
    let directives = driver_directives(&file);
    let Ok(mut machine) = start(&file) else { return };
    let saved = machine.lines();
    assert_eq!(start(&saved).expect("the saved lines load").lines(), saved);
    let rewritten = rewrite_config(&file, &saved);
    assert_eq!(start(&rewritten).expect("the rewritten file loads").lines(), saved);
    assert_eq!(driver_directives(&rewritten).ok(), directives.ok());
    for now in [100, 1_200, 2_400] {
        machine.tick(now);
        while let Some(output) = machine.poll() {
            match output {
                Output::Persist { ticket, .. } => machine.persisted(ticket).expect("a known ticket"),
                Output::Connect { link, .. } => _ = machine.connected(link),
                _ => {}
            }
        }
    }
}

/// A client runs with any settings that a URL can give. Addresses and redirects are short texts of the same kind.
pub(crate) fn url(data: &[u8]) {
    let _ = Redirect::parse(data);
    let Ok(text) = str::from_utf8(data) else { return };
    let _ = Address::parse(text);
    let Ok(config) = client::Config::from_url(text) else {
        return;
    };
    let mut client = Client::with_seed(config, 0);
    let _ = client.submit(&[b"GET", b"key"], 1);
    for _ in 0..4 {
        let now = client.next_tick_ms().unwrap_or(1);
        client.tick(now);
        while let Some(output) = client.poll() {
            if let client::Output::Connect { link, .. } = output {
                let _ = client.connected(link, now);
            }
        }
    }
}
