//! A transaction that is submitted in a session as a whole. Each of its commands is a request, and the caller gets one
//! outcome, under the request of its `EXEC`.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use core::ops::RangeInclusive;

use crate::client::connections::pending_outputs::Queued;
use crate::client::reports::error::Error;

/// An encoded reply, or a failure.
type Outcome = Result<Vec<u8>, Error>;

#[derive(Clone, Debug)]
struct Transaction {
    session: u64,
    first: u64,
    /// The requests that have not ended.
    open: usize,
    /// The first error of `MULTI` or of a queued command.
    problem: Option<Outcome>,
}

/// What the outcome of a request means for the caller.
pub(crate) enum Absorbed {
    /// The caller gets this output.
    Output(Queued),
    Nothing,
    /// A command has failed, so the transaction's unsent commands must not follow it.
    Problem {
        session: u64,
        exec: u64,
    },
}

/// The open transactions, by their `EXEC`.
#[derive(Clone, Debug, Default)]
pub(crate) struct Transactions(BTreeMap<u64, Transaction>);

impl Transactions {
    pub(crate) fn begin(&mut self, session: u64, requests: RangeInclusive<u64>) {
        let (first, exec) = (*requests.start(), *requests.end());
        self.0.insert(
            exec,
            Transaction {
                session,
                first,
                open: requests.count(),
                problem: None,
            },
        );
    }

    #[inline]
    pub(crate) fn contains(&self, request: u64) -> bool {
        !self.0.is_empty()
            && self
                .0
                .range(request..)
                .next()
                .is_some_and(|(_, it)| it.first <= request)
    }

    pub(crate) fn withdraw(&mut self, exec: u64) {
        self.0.remove(&exec);
    }

    pub(crate) fn end_session(&mut self, session: u64) {
        self.0.retain(|_, transaction| transaction.session != session);
    }

    /// Passes on every output but the outcomes of a transaction's requests.
    pub(crate) fn absorb(&mut self, output: Queued) -> Absorbed {
        let (request, outcome) = match output {
            Queued::Reply(request, reply) if self.contains(request) => (request, Ok(reply)),
            Queued::Failed(request, error) if self.contains(request) => (request, Err(error)),
            other => return Absorbed::Output(other),
        };
        let Some((&exec, transaction)) = self.0.range_mut(request..).next() else {
            return Absorbed::Nothing;
        };
        let absorbed = match outcome {
            outcome if request == exec => {
                let has_not_run = match &outcome {
                    Ok(reply) => reply.starts_with(b"-EXECABORT"),
                    Err(error) => !error.may_be_done(),
                };
                Absorbed::Output(
                    match transaction.problem.take().filter(|_| has_not_run).unwrap_or(outcome) {
                        Ok(reply) => Queued::Reply(exec, reply),
                        Err(error) => Queued::Failed(exec, error),
                    },
                )
            }
            Ok(reply) if !reply.starts_with(b"-") => Absorbed::Nothing,
            problem => {
                transaction.problem.get_or_insert(problem);
                Absorbed::Problem {
                    session: transaction.session,
                    exec,
                }
            }
        };
        transaction.open -= 1;
        if transaction.open == 0 {
            self.0.remove(&exec);
        }
        absorbed
    }
}
