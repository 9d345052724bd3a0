//! All tests of this folder as one program: it is compiled and linked in a fraction of the time that one for each file takes.

#[path = "broken_rules.rs"]
mod broken_rules;
mod client_matrix;
#[path = "cluster_broken.rs"]
mod cluster_broken;
mod cluster_operations;
mod drill_activities;
mod drills;
mod etcd_client;
#[path = "exhaustive.rs"]
mod exhaustive;
mod extremes;
#[path = "faults.rs"]
mod faults;
mod fuzz_corpus;
mod guest_secrets;
mod guest_storms;
#[path = "guests.rs"]
mod guests;
mod long_runs;
mod random;
#[path = "revision_broken.rs"]
mod revision_broken;
#[path = "revision_unkind.rs"]
mod revision_unkind;
#[path = "saved_runs.rs"]
mod saved_runs;
#[path = "scenarios.rs"]
mod scenarios;
#[path = "seeds.rs"]
mod seeds;
#[path = "sentinel_broken.rs"]
mod sentinel_broken;
mod server_states;
#[path = "slow_drivers.rs"]
mod slow_drivers;
#[path = "split_votes.rs"]
mod split_votes;
mod teaching;
#[path = "time_travel.rs"]
mod time_travel;
mod traces;
#[path = "view.rs"]
mod view;
