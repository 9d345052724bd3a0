//! What h2 needs in the place of a socket and a runtime: buffers in memory, and wakers that list who was woken.

use std::collections::{BTreeSet, VecDeque};
use std::io::{self, Read};
use std::pin::Pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll, Wake, Waker};

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

/// A socket whose other end is the driver. It wakes nobody, because its owner polls after each input.
#[derive(Clone, Default)]
pub(crate) struct Pipe(Arc<Mutex<Buffers>>);

#[derive(Default)]
struct Buffers {
    input: VecDeque<u8>,
    output: Vec<u8>,
    is_ended: bool,
}

impl Pipe {
    pub(crate) fn push_input(&self, bytes: &[u8]) {
        lock(&self.0).input.extend(bytes);
    }

    #[cfg(feature = "client")]
    pub(crate) fn end_input(&self) {
        lock(&self.0).is_ended = true;
    }

    pub(crate) fn take_output(&self) -> Vec<u8> {
        std::mem::take(&mut lock(&self.0).output)
    }
}

impl AsyncRead for Pipe {
    fn poll_read(self: Pin<&mut Self>, _: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        let Buffers { input, is_ended, .. } = &mut *lock(&self.0);
        if input.is_empty() && !*is_ended {
            return Poll::Pending;
        }
        let count = input.read(buffer.initialize_unfilled_to(input.len().min(buffer.remaining())))?;
        buffer.advance(count);
        Poll::Ready(Ok(()))
    }
}

impl AsyncWrite for Pipe {
    fn poll_write(self: Pin<&mut Self>, _: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        lock(&self.0).output.extend_from_slice(bytes);
        Poll::Ready(Ok(bytes.len()))
    }

    fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }
}

/// The IDs of the tasks that are to be polled.
#[derive(Clone, Default)]
pub(crate) struct Woken(Arc<Mutex<BTreeSet<u64>>>);

impl Woken {
    pub(crate) fn waker(&self, task: u64) -> Waker {
        Arc::new(TaskWaker(self.clone(), task)).into()
    }

    pub(crate) fn insert(&self, task: u64) {
        lock(&self.0).insert(task);
    }

    /// Removes the lowest ID, and returns it.
    pub(crate) fn pop(&self) -> Option<u64> {
        lock(&self.0).pop_first()
    }
}

struct TaskWaker(Woken, u64);

impl Wake for TaskWaker {
    fn wake(self: Arc<Self>) {
        self.0.insert(self.1);
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
