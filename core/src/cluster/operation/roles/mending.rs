//! Chooses the changes of roles that let more shards fail over, and that leave none less able to.

use super::Change;
use crate::cluster::operation::obstacle::Obstacle;
use crate::cluster::operation::planner::Planner;
use crate::cluster::operation::survey::Survey;
use crate::cluster::operation::survey::redundancy::{Layout, Step};
use crate::cluster::operation::survey::status::Status;

impl Planner {
    /// Returns whether no safe step is left, and then reports the weaknesses that remain.
    pub(crate) fn mend_roles(&mut self, survey: &Survey) -> Result<bool, Obstacle> {
        if self.config.allow_less_redundancy {
            return Ok(true);
        }
        if !self.finish_change(survey)? {
            return Ok(false);
        }
        let mut layout = Layout::of(survey);
        while let Some(step) = layout.next_step() {
            self.roles.attempts = 0;
            self.roles.change = Some(match step {
                Step::Promote(replica) => Change::Promote {
                    replica: replica.id().into(),
                },
                Step::Attach(replica, primary) => Change::Attach {
                    replica: replica.id().into(),
                    primary: primary.id().into(),
                },
            });
            // A dry run goes on with the layout that the step would leave.
            if !self.finish_change(survey)? || !self.is_read_only() {
                return Ok(false);
            }
            layout.apply(step);
        }
        self.report_weaknesses(&layout);
        Ok(true)
    }

    /// Returns whether the change of roles that is under way, if any, has ended.
    pub(crate) fn finish_change(&mut self, survey: &Survey) -> Result<bool, Obstacle> {
        let is_done = match self.roles.change.clone() {
            None => true,
            Some(Change::Promote { replica }) => self.promote(survey, survey.answering(&replica)?)?,
            Some(Change::Attach { replica, primary }) => {
                let (replica, primary) = (survey.answering(&replica)?, self.primary_for(survey, &primary)?);
                if replica.id() != primary.id() {
                    self.move_replica(survey, replica, primary)?;
                }
                true
            }
        };
        self.roles.change.take_if(|_| is_done);
        Ok(is_done)
    }

    /// Waits until all replicas of a shard follow its primary itself. Redis 7.0 never corrects one that does not.
    pub(crate) fn mend_chains(&mut self, survey: &Survey, primary: &Status) -> Result<(), Obstacle> {
        let mut chained = survey
            .replicas_of(primary.id())
            .filter(|replica| replica.follows.as_deref() != Some(primary.id()));
        chained.try_for_each(|replica| self.move_replica(survey, replica, primary))
    }
}
