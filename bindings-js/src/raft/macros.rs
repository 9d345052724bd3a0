//! Exports that both Raft nodes have in common.

/// Exports the methods that `Node` and `ReadyNode` share for the class `$raw`, whose only field is `node`. The
/// calling module imports the names that they use.
macro_rules! node_methods {
    ($raw:ident) => {
        #[wasm_bindgen]
        impl $raw {
            pub fn tick(&mut self) -> bool {
                or_report(self.node.tick()).is_some()
            }

            pub fn step(&mut self, len: usize) -> bool {
                let message = Reader::read(len, |inbox| inbox.message());
                or_report(self.node.step(message)).is_some()
            }

            pub fn apply_conf_change(&mut self, len: usize) -> bool {
                let change = Reader::read(len, |inbox| inbox.change());
                let state = or_report(self.node.apply_conf_change(&change));
                state.is_some_and(|state| write_outbox(|outbox| outbox.conf_state(&state)))
            }

            /// The inbox holds the context.
            pub fn read_index(&mut self, len: usize) -> bool {
                let context: Arc<[u8]> = exchange::read(len, |bytes| bytes.into());
                or_report(self.node.read_index(context)).is_some()
            }

            pub fn transfer_leader(&mut self, to: u64) -> bool {
                or_report(self.node.transfer_leader(to)).is_some()
            }

            pub fn campaign(&mut self) -> bool {
                or_report(self.node.campaign()).is_some()
            }

            pub fn forget_leader(&mut self) -> bool {
                or_report(self.node.forget_leader()).is_some()
            }

            pub fn report_unreachable(&mut self, peer: u64) -> bool {
                or_report(self.node.report_unreachable(peer)).is_some()
            }

            pub fn report_snapshot(&mut self, peer: u64, ok: bool) -> bool {
                or_report(self.node.report_snapshot(peer, ok)).is_some()
            }

            pub fn snapshot_taken(&mut self, len: usize) -> bool {
                let snapshot = Reader::read(len, |inbox| inbox.snapshot());
                or_report(self.node.snapshot_taken(snapshot)).is_some()
            }

            pub fn compact(&mut self, index: f64) -> bool {
                or_report(self.node.compact(index as u64)).is_some()
            }

            pub fn set_election_timeout(&mut self, ticks: f64) {
                self.node.set_election_timeout(ticks as u64);
            }

            pub fn status(&self) {
                write_outbox(|outbox| outbox.status(&self.node.status()));
            }

            pub fn state(&self) {
                exchange::set_outbox(self.node.state());
            }

            pub fn state_hash(&self) -> u64 {
                self.node.state_hash()
            }

            /// Returns an independent copy in the same state.
            pub fn copy(&self) -> $raw {
                $raw {
                    node: self.node.clone(),
                }
            }
        }
    };
}

pub(super) use node_methods;
