//! The proxy before members that all have one store.

use std::collections::{BTreeMap, BTreeSet};

use quorate::revision::proxy::{Config, Output, Proxy};
use quorate::revision::{
    Ask, CompactionRequest, Error, LeaseKeepAliveRequest, PutRequest, RangeRequest, Reply, Request,
};
use quorate::revision::{WatchCreateRequest, WatchFilter, WatchResponse};

use crate::etcd::Etcd;

struct Site {
    etcd: Etcd,
    proxy: Proxy,
    /// What members that are not well answer to everything; `None` for nothing.
    ill: BTreeMap<u32, Option<Reply>>,
    /// The streams of calls that members took, and the member of each watch that is open.
    calls: Vec<u64>,
    watches: BTreeMap<u64, u32>,
    told: BTreeMap<u64, Vec<Reply>>,
}

impl Site {
    fn new() -> Self {
        let (ill, calls, watches, told) = Default::default();
        Self {
            etcd: Etcd::new(),
            proxy: Proxy::new(Config::new(3)),
            ill,
            calls,
            watches,
            told,
        }
    }

    fn ask(&mut self, client: u64, ask: Ask) {
        self.proxy.ask(client, "", ask, self.etcd.now);
        self.run(0);
    }

    fn run(&mut self, milliseconds: u64) {
        for _ in 0..=milliseconds / 100 {
            self.etcd.advance(100.min(milliseconds));
            self.proxy.tick(self.etcd.now);
            while self.step() {}
        }
    }

    fn step(&mut self) -> bool {
        let now = self.etcd.now;
        for (stream, all) in self.etcd.drain() {
            for news in all
                .into_iter()
                .filter(|_| !self.ill.contains_key(&self.watches[&stream]))
            {
                self.proxy.reply(stream, Reply::News(news), now);
            }
        }
        let store = &mut self.etcd.store;
        match self.proxy.poll() {
            None => return false,
            Some(Output::Reply { stream, reply }) => self.told.entry(stream).or_default().push(reply),
            Some(Output::Ask {
                member, stream, ask, ..
            }) => match (ask, self.ill.get(&member)) {
                (Ask::Close, _) => {
                    self.watches.remove(&stream);
                    store.close_stream(stream);
                }
                (_, Some(reply)) => reply
                    .iter()
                    .for_each(|reply| self.proxy.reply(stream, reply.clone(), now)),
                (Ask::Call(request), _) => {
                    self.calls.push(stream);
                    self.proxy.reply(stream, Reply::Answer(store.apply(&request, now)), now);
                }
                (Ask::Watch(request), _) => {
                    self.watches.insert(stream, member);
                    store.watch(stream, &request);
                }
                _ => store.request_progress(stream),
            },
        }
        true
    }

    fn news(&self, client: u64) -> impl Iterator<Item = &WatchResponse> {
        self.told[&client].iter().filter_map(|reply| {
            if let Reply::News(news) = reply {
                Some(news)
            } else {
                None
            }
        })
    }

    fn revisions(&self, client: u64) -> Vec<i64> {
        self.news(client)
            .flat_map(|news| &news.events)
            .map(|event| event.kv.mod_revision)
            .collect()
    }
}

fn put(key: &[u8]) -> Ask {
    Ask::Call(Request::Put(PutRequest {
        key: key.into(),
        ..Default::default()
    }))
}

fn get(serializable: bool) -> Ask {
    Ask::Call(Request::Range(RangeRequest {
        key: b"k".into(),
        serializable,
        ..Default::default()
    }))
}

fn watch(start_revision: i64) -> Ask {
    Ask::Watch(WatchCreateRequest {
        key: b"k".into(),
        start_revision,
        ..Default::default()
    })
}

#[test]
fn watches_with_different_starts_are_coalesced_and_each_gets_its_events() {
    let mut site = Site::new();
    site.ask(9, put(b"k"));
    site.ask(1, watch(0));
    site.ask(9, put(b"k"));
    for (client, start) in [(2, 2), (3, 3), (4, 0), (5, 5)] {
        site.ask(client, watch(start));
    }
    site.ask(
        6,
        Ask::Watch(WatchCreateRequest {
            key: b"k".into(),
            filters: vec![WatchFilter::NoPut],
            ..Default::default()
        }),
    );
    site.ask(9, put(b"k"));
    site.ask(9, put(b"k"));
    assert_eq!(site.watches.len(), 1);
    let told = Vec::from_iter((1..=6).map(|client| site.revisions(client)));
    assert_eq!(told, [&[3, 4, 5][..], &[2, 3, 4, 5], &[3, 4, 5], &[4, 5], &[5], &[]]);
    (1..=6).for_each(|client| site.ask(client, Ask::Cancel(0)));
    assert_eq!((site.watches.len(), site.proxy.next_tick_ms()), (0, None));
}

#[test]
fn a_watch_leaves_a_silent_member_and_a_gap_is_never_hidden() {
    let mut site = Site::new();
    site.ask(1, watch(0));
    site.ill.insert(0, None);
    site.etcd.put(b"k", b"");
    site.run(11_000);
    assert_eq!(
        (site.revisions(1), site.news(1).filter(|news| news.created).count()),
        (vec![2], 1)
    );

    site.ill.insert(1, None);
    (0..2).for_each(|_| site.etcd.put(b"k", b""));
    site.etcd
        .store
        .compact(&CompactionRequest {
            revision: 4,
            physical: true,
        })
        .unwrap();
    site.run(11_000);
    assert_eq!(
        site.news(1).last().map(|news| (news.canceled, news.compact_revision)),
        Some((true, 4))
    );

    site.ask(2, watch(0));
    site.ill = (0..3).map(|member| (member, Some(Reply::Unreachable))).collect();
    site.run(11_000);
    assert_eq!(site.told[&2].last(), Some(&Reply::Lost));
}

#[test]
fn members_that_confirm_a_watch_and_never_send_its_history_end_the_stream() {
    for (start, is_ended) in [(2, true), (100, false)] {
        let mut proxy = Proxy::new(Config::new(3));
        proxy.ask(1, "", watch(start), 0);
        let mut last = None;
        for now in (0..200_000).step_by(100) {
            proxy.tick(now);
            while let Some(output) = proxy.poll() {
                match output {
                    Output::Reply { reply, .. } => last = Some(reply),
                    Output::Ask {
                        stream,
                        ask: Ask::Watch(_),
                        ..
                    } => {
                        let mut created = WatchResponse {
                            created: true,
                            ..WatchResponse::default()
                        };
                        created.header.revision = 9;
                        proxy.reply(stream, Reply::News(created), now);
                    }
                    // etcd also ignores progress requests for a watch that starts in the future.
                    Output::Ask { .. } => {}
                }
            }
        }
        assert_eq!(last == Some(Reply::Lost), is_ended, "{start}");
    }
}

#[test]
fn a_cluster_that_was_restored_ends_all_watches() {
    let mut site = Site::new();
    site.ask(1, watch(0));
    site.ask(9, put(b"k"));
    site.etcd = Etcd::new();
    site.ask(9, get(false));
    assert_eq!(site.told[&1].last(), Some(&Reply::Lost));
}

/// Returns a site whose client 1 watches, is paused, and has been sent the revisions up to 17 of 21.
fn far_behind(others: &[u64]) -> Site {
    let mut site = Site::new();
    [&[1], others]
        .concat()
        .into_iter()
        .for_each(|client| site.ask(client, watch(0)));
    site.ask(1, Ask::Pause);
    for _ in 0..20 {
        site.etcd.put(b"k", &vec![0; 1 << 20]);
        site.run(0);
    }
    assert_eq!(site.revisions(1), Vec::from_iter(2..=17));
    site
}

#[test]
fn a_paused_client_holds_up_no_other_and_catches_up_from_a_member() {
    for others in [&[][..], &[2]] {
        let mut site = far_behind(others);
        assert_eq!(site.watches.len(), others.len());
        (0..3_000).for_each(|_| site.ask(9, put(b"k")));
        site.ask(1, Ask::Progress);
        site.run(11_000);
        assert_eq!(site.news(1).last().unwrap().header.revision, 17);
        let all = Vec::from_iter(2..=3_021);
        assert!(others.iter().all(|other| site.revisions(*other) == all));

        site.ask(1, Ask::Resume);
        site.run(11_000);
        assert_eq!((site.revisions(1), site.watches.len()), (all, 1));
        let last = site.news(1).last().unwrap();
        assert_eq!((last.watch_id, last.header.revision), (-1, 3_021));
        assert_eq!(site.news(1).filter(|news| news.created).count(), 1);
    }
}

#[test]
fn a_short_pause_keeps_the_watch_at_the_member() {
    let mut site = Site::new();
    site.ask(1, watch(0));
    let before = site.watches.clone();
    for _ in 0..20 {
        site.ask(1, Ask::Pause);
        site.etcd.put(b"k", &vec![0; 1 << 20]);
        site.run(0);
        site.ask(1, Ask::Resume);
    }
    assert_eq!((site.revisions(1).len(), site.watches), (20, before));
}

#[test]
fn a_paused_client_learns_of_a_compaction_and_of_a_restored_cluster() {
    let mut site = far_behind(&[]);
    let (revision, physical) = (20, true);
    site.etcd
        .store
        .compact(&CompactionRequest { revision, physical })
        .unwrap();
    site.ask(1, Ask::Resume);
    let last = site.news(1).last().unwrap();
    assert_eq!((last.canceled, last.compact_revision), (true, 20));

    let mut site = far_behind(&[]);
    site.etcd = Etcd::new();
    site.ask(2, watch(2));
    site.ask(1, Ask::Resume);
    site.run(11_000);
    assert_eq!(site.told[&1].last(), Some(&Reply::Lost));
}

#[test]
fn a_watch_that_was_cancelled_in_a_pause_does_not_come_back() {
    let mut site = far_behind(&[]);
    let with_id = |key: &[u8]| WatchCreateRequest {
        key: key.into(),
        watch_id: 7,
        ..Default::default()
    };
    site.ask(1, Ask::Cancel(0));
    site.ask(1, Ask::Watch(with_id(b"k")));
    site.ask(9, put(b"k"));
    site.ask(1, Ask::Cancel(7));
    site.ask(1, Ask::Watch(with_id(b"other")));
    site.ask(9, put(b"k"));
    site.ask(1, Ask::Resume);
    assert_eq!((site.revisions(1).last(), site.watches.len()), (Some(&22), 1));
}

#[test]
fn a_write_goes_to_the_next_member_only_if_it_was_surely_not_done() {
    for (ask, fault, calls) in [
        (put(b"k"), Reply::Unreachable, 1),
        (get(false), Reply::Lost, 1),
        (put(b"k"), Reply::Lost, 0),
    ] {
        let mut site = Site::new();
        site.ill.insert(0, Some(fault));
        site.ask(1, ask);
        assert_eq!(site.calls.len(), calls);
        assert_eq!(
            site.told[&1] == [Reply::Answer(Err(Error::TimeoutDueToConnectionLost))],
            calls == 0
        );
    }
}

#[test]
fn cached_reads_are_per_token_and_end_on_a_write_or_expiry() {
    let mut site = Site::new();
    for (ask, calls) in [
        (get(true), 1),
        (get(true), 1),
        (get(false), 2),
        (put(b"x"), 3),
        (get(true), 3),
        (put(b"k"), 4),
        (get(true), 5),
    ] {
        site.ask(1, ask);
        assert_eq!(site.calls.len(), calls);
    }
    site.proxy.ask(2, "another", get(true), 0);
    site.run(1_000);
    site.ask(1, get(true));
    assert_eq!(site.calls.len(), 7);
}

#[test]
fn keep_alives_share_a_stream() {
    let mut site = Site::new();
    for id in 1..=5 {
        site.etcd.grant(id);
        site.ask(
            id as u64,
            Ask::Call(Request::LeaseKeepAlive(LeaseKeepAliveRequest { id })),
        );
    }
    assert_eq!((BTreeSet::from_iter(&site.calls).len(), site.told.len()), (1, 5));
}
