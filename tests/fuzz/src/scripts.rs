//! Scenario scripts.

use quorate_simulator::World;

/// The events after each line, and the number of lines that run. A script may ask for any amount of work, so this
/// target sets the pace itself.
const EVENTS: u64 = 40;
const LINES: usize = 24;

/// A world takes or refuses each line as an action and as a question, and its history replays to the same state.
pub(crate) fn script(data: &[u8]) {
    let Ok(text) = quorate::text::decode(data, Default::default()) else {
        return;
    };
    let Ok(mut world) = World::from_script(&text) else {
        return;
    };
    for (_, line) in quorate::text::lines(&text).skip(1).take(LINES) {
        let (_, rest) = line.split_once(' ').unwrap_or_default();
        let question = rest.split(['=', '!', '<', '>']).next().unwrap_or_default();
        let _ = (world.act(line), world.ask(question));
        world.seek_event(world.event_count() + EVENTS);
    }
    let history = world.history_script();
    let mut replay = World::from_script(&history).unwrap_or_else(|error| panic!("{error}\n{history}"));
    assert_eq!(replay.run().hash, world.state_hash(), "{history}");
}
