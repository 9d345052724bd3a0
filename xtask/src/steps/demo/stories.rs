//! The simulated runs that the demo describes as stories.

use super::results::Run;

/// A script for the simulator, and the text that describes its run.
pub(super) struct Story {
    /// The name in tables and error messages.
    pub(super) name: &'static str,
    pub(super) script: &'static str,
    /// Each `{question}` is replaced by the simulator's answer at the end of the run. The script's `expect` and `until`
    /// lines check the rest of the text.
    text: &'static str,
    /// Further questions that the languages are compared on.
    details: &'static [&'static str],
}

pub(super) const STORIES: [Story; 5] = [
    Story {
        name: "Raft leader cut off",
        script: "examples/demo/stories/raft-leader-cut-off.txt",
        text: "
Raft: a leader is cut off and replaced
  The leader of {setting nodes} nodes commits a write. Then a partition isolates it.
  The others elect node {leader} for term {highest-term}, and a client reads x={answer c1}: the write survived.
  When the network heals, the old leader steps down.
",
        details: &["log 1", "value 1 x"],
    },
    Story {
        name: "Sentinel split brain",
        script: "examples/demo/stories/sentinel-split-brain.txt",
        text: "
Redis Sentinel: a split brain loses writes
  A partition cuts off the master together with a client, which keeps writing.
  The sentinels on the other side promote server {masters m1}.
  When the network heals, {lost} of {acknowledged} acknowledged writes are lost.
",
        details: &["elected m1", "refused", "window"],
    },
    // This text continues the previous one.
    Story {
        name: "split brain with min-replicas-to-write",
        script: "examples/demo/stories/sentinel-min-replicas.txt",
        text: "  With min-replicas-to-write {setting min-replicas-to-write}, \
               {refused} writes are refused, and {lost} are lost.\n",
        details: &["elected m1", "masters m1", "acknowledged", "window"],
    },
    Story {
        name: "cluster failover",
        script: "examples/demo/stories/cluster-failover.txt",
        text: "
Redis Cluster: a master fails over
  One of {setting masters} masters crashes while {setting clients} clients write.
  The others elect its replica, node {elected}, which takes over its slots.
  Of {acknowledged} acknowledged writes, {lost} are lost.
",
        details: &["slot user:1000", "owners 1649", "elections", "masters"],
    },
    Story {
        name: "etcd lock",
        script: "examples/demo/stories/etcd-lock.txt",
        text: "
etcd: one consumer at a time holds the lock
  {setting consumers} consumers compete for a lock, and the holder crashes.
  When its lease of {setting ttl} expires, consumer {holder} gets the lock, with fencing token {holds c3}.
  It keeps the lock when the leader of etcd crashes too.
",
        details: &["queue", "key 1 work", "revision 1"],
    },
];

impl Story {
    /// Returns the questions to ask at the end of the run.
    pub(super) fn questions(&self) -> impl Iterator<Item = &'static str> {
        let in_text = self.parts().filter_map(|(_, question)| question);
        in_text.chain(self.details.iter().copied())
    }

    /// Returns the text, filled in with the answers of `run`.
    ///
    /// # Errors
    /// The run did not follow its script, or an answer is missing.
    fn render(&self, run: &Run) -> Result<String, String> {
        if run.missed_expectation() {
            return Err(format!("the run did not go as {} expects", self.script));
        }
        let mut text = String::new();
        for (literal, question) in self.parts() {
            text.push_str(literal);
            if let Some(question) = question {
                let answer = run.result(question);
                text.push_str(&answer.ok_or_else(|| format!("the run has no answer to {question:?}"))?);
            }
        }
        Ok(text)
    }

    /// Splits the text into literal pieces, each with the question that follows it.
    fn parts(&self) -> impl Iterator<Item = (&'static str, Option<&'static str>)> {
        self.text.split('}').map(|part| match part.split_once('{') {
            Some((literal, question)) => (literal, Some(question)),
            None => (part, None),
        })
    }
}

/// Returns the text of all stories, given one run for each of [`STORIES`].
pub(super) fn render(runs: &[Run]) -> String {
    let render = |(story, run): (&Story, &Run)| {
        story
            .render(run)
            .unwrap_or_else(|error| format!("\n{} FAILED: {error}\n", story.name))
    };
    STORIES.iter().zip(runs).map(render).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn run(results: &str) -> Run {
        Run::parse(&format!(r#"{{"results": {{{results}}}, "times": {{}}}}"#)).unwrap()
    }

    #[test]
    fn the_split_brain_story_uses_the_numbers_of_its_runs() {
        let unbounded = run(r#""as expected": true, "masters m1": "3", "lost": "41", "acknowledged": "900""#);
        let bounded = run(r#""as expected": true, "setting min-replicas-to-write": "2", "refused": "7", "lost": "5""#);
        assert_eq!(
            STORIES[1].render(&unbounded).unwrap() + &STORIES[2].render(&bounded).unwrap(),
            "
Redis Sentinel: a split brain loses writes
  A partition cuts off the master together with a client, which keeps writing.
  The sentinels on the other side promote server 3.
  When the network heals, 41 of 900 acknowledged writes are lost.
  With min-replicas-to-write 2, 7 writes are refused, and 5 are lost.
"
        );
    }

    #[test]
    fn every_number_in_a_story_comes_from_its_run() {
        for story in &STORIES {
            let answers: Vec<String> = story
                .questions()
                .map(|question| format!(r#""{question}": "?""#))
                .collect();
            let text = story.render(&run(&answers.join(","))).unwrap();
            assert!(text.contains('?'), "{text}");
            assert!(!text.contains(|c: char| c.is_ascii_digit() || c == '{'), "{text}");
        }
    }

    #[test]
    fn a_failed_run_is_reported_instead_of_its_story() {
        assert_eq!(
            render(&[run(r#""as expected": false"#), run(r#""as expected": true"#)]),
            "\nRaft leader cut off FAILED: the run did not go as examples/demo/stories/raft-leader-cut-off.txt expects\n\
             \nSentinel split brain FAILED: the run has no answer to \"masters m1\"\n"
        );
    }
}
